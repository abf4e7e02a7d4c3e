package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.TagText;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The option that selects nodes by their tags. */
final class TagFilter {
  // Not --tag, or the STARLING_TAG of a node would filter the commands in its container.
  @Option(
      names = "--with-tag",
      paramLabel = "KEY=VALUE",
      converter = TagText.class,
      description = "Only nodes with this tag. If there are several, a node needs all.")
  private List<TagText.Tags> wanted = List.of();

  boolean isSet() {
    return !wanted.isEmpty();
  }

  boolean matches(JsonNode tags) {
    return wanted.stream()
        .flatMap(given -> given.values().entrySet().stream())
        .allMatch(tag -> tag.getValue().equals(tags.path(tag.getKey()).stringValue(null)));
  }

  /** Returns tags in the form that the options take. */
  static String text(JsonNode tags) {
    return tags.propertyStream()
        .map(tag -> (tag.getKey() + "=" + tag.getValue().asString()).replace(",", "\\,"))
        .collect(Collectors.joining(","));
  }
}
