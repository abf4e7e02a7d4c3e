package dev.starling.journal;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Appends ascending numbers to a journal until it is killed, and prints each number after it was
 * synced.
 */
final class Counter {
  private Counter() {}

  public static void main(String[] arguments) throws JournalException {
    OpenedJournal opened =
        Journal.open(DirectoryStorage.at(Path.of(arguments[0])), Options.DEFAULT);
    Journal journal = opened.journal();
    for (long next = numbers(opened).size() + 1L; ; next++) {
      journal.append(Long.toString(next).getBytes(StandardCharsets.US_ASCII));
      journal.sync();
      System.out.println(next);
    }
  }

  static List<Long> numbers(OpenedJournal opened) {
    return opened.records().stream()
        .map(record -> Long.parseLong(new String(record, StandardCharsets.US_ASCII)))
        .toList();
  }
}
