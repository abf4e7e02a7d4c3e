package dev.starling.server.http.transport;

/** The methods that endpoints handle. */
public enum HttpMethod {
  GET,
  PUT,
  POST,
  DELETE
}
