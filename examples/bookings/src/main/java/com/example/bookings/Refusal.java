package com.example.bookings;

import org.springframework.http.HttpStatusCode;
import org.springframework.web.server.ResponseStatusException;

/** An answer other than success. Spring sends it with its status and text. */
final class Refusal extends ResponseStatusException {
  private static final long serialVersionUID = 1L;

  Refusal(int status, String text) {
    super(HttpStatusCode.valueOf(status), text);
  }
}
