package dev.starling.journal;

/** The kind of a journal file. The header contains its code. */
enum FileKind {
  SNAPSHOT(1),
  LOG(2);

  private final int code;

  FileKind(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }
}
