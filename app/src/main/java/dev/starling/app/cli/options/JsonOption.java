package dev.starling.app.cli.options;

import picocli.CommandLine.Option;

/** The option that selects JSON output. */
public final class JsonOption {
  @Option(names = "--json", description = "Print JSON instead of text.")
  private boolean json;

  public boolean isSet() {
    return json;
  }
}
