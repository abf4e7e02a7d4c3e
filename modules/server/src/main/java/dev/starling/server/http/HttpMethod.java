package dev.starling.server.http;

/** The methods that endpoints handle. */
enum HttpMethod {
  GET,
  PUT,
  POST,
  DELETE
}
