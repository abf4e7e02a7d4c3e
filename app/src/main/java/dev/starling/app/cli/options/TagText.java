package dev.starling.app.cli.options;

import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads tags that are separated by commas, since an environment variable cannot be repeated. */
public final class TagText implements ITypeConverter<TagText.Tags> {
  /** The tags in one value of the option. */
  public record Tags(Map<String, String> values) {}

  @Override
  public Tags convert(String text) {
    Map<String, String> tags = new LinkedHashMap<>();
    for (String tag : text.split("(?<!\\\\),", -1)) {
      String[] parts = tag.replace("\\,", ",").split("=", 2);
      if (parts.length < 2 || parts[0].isBlank()) {
        throw new TypeConversionException(
            "KEY=VALUE, or several with commas between them; write \\, for a comma within a tag");
      }
      tags.put(parts[0].strip(), parts[1]);
    }
    return new Tags(tags);
  }
}
