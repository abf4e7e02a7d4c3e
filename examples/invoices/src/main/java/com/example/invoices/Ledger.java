package com.example.invoices;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** A file that shows which process has run which job, and when. */
@Component
class Ledger {
  private final Path file;

  Ledger(@Value("${invoices.ledger}") String file) {
    this.file = Path.of(file);
  }

  void add(String text) {
    String line = Instant.now() + " " + ProcessHandle.current().pid() + " " + text + "\n";
    try {
      Files.writeString(file, line, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
