package dev.starling.app.cli.text;

/** Maps a node's status to a color, in picocli's markup. */
public final class Colors {
  private Colors() {}

  public static String of(String status) {
    return switch (status) {
      case "healthy" -> "green";
      case "suspect" -> "yellow";
      case "down" -> "red";
      default -> "bold";
    };
  }
}
