package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.cli.OptionReader.Setting;
import dev.starling.erldist.input.Doubts;
import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.input.TypedValues;
import dev.starling.fuzz.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * A file with options of {@code starling node}. Each error names the file. The options survive a
 * round trip in another encoding, and a value is converted or refused. No file that they name is
 * opened, and no node starts.
 */
public final class OptionFileTarget implements Target {
  private static final String FILE = "node.options";
  private static final List<String> VALUES =
      List.of(
          "1h30m", "PT5S", "1.5g", "10_000", "yes", "a@h", "[::1]:80", "a=b, c", "epmd hosts=a@h");

  private final CommandLine node = Cli.commandLine(Map.of(), "node").getSubcommands().get("node");

  /** Starling writes no option files, so the seeds come from the options of the command. */
  @Override
  public List<byte[]> seeds() throws Exception {
    List<byte[]> seeds = new ArrayList<>();
    for (OptionSpec option : node.getCommandSpec().options()) {
      for (String value : VALUES) {
        if (!option.usageHelp() && !option.versionHelp() && converts(option, value)) {
          seeds.add((option.longestName() + "=" + value + "\n").getBytes(UTF_8));
        }
      }
    }
    String forms = "# comment\r\n  --name 'a b' --cookie \"c\"\n--data-dir\n/d\n\n--name=x";
    seeds.add(("\uFEFF" + forms).getBytes(UTF_8));
    seeds.add(forms.getBytes(UTF_16));
    return seeds;
  }

  @Override
  public boolean check(byte[] input) throws Exception {
    List<Setting> settings;
    try {
      settings = parse(input);
    } catch (IOException | IllegalArgumentException e) {
      assertTrue(e.getMessage().startsWith(FILE), e.getMessage());
      return false;
    }
    String text = text(settings);
    assertFalse(text.contains("\0") || text.contains("\uFFFF"), "bytes that are not text");
    assertEquals(text, text(parse(text.getBytes(UTF_16))));
    if (!settings.isEmpty()) {
      // Only one, because some converters search the class path.
      converts(settings.get(0).option(), settings.get(0).value());
    }
    return true;
  }

  private List<Setting> parse(byte[] content) throws IOException {
    return OptionFile.parse(FILE, TextFile.of(FILE, content).lines(), node);
  }

  private static String text(List<Setting> settings) {
    return settings.stream()
        .map(setting -> setting.option().longestName() + "=" + setting.value() + "\n")
        .collect(Collectors.joining());
  }

  /** Returns whether a value is usable, as far as that needs no other file. */
  private static boolean converts(OptionSpec option, String value) throws Exception {
    if (OptionReader.isFlag(option)) {
      return TypedValues.flag(value).isPresent();
    } else if (option.longestName().endsWith("-file") || option.converters().length == 0) {
      return TypedValues.whole(value).isPresent() || Doubts.aboutPath(value).isPresent();
    }
    try {
      for (ITypeConverter<?> converter : option.converters()) {
        converter.convert(value);
      }
      return true;
    } catch (TypeConversionException e) {
      return false;
    }
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 500_000 + 2_000L * length;
  }
}
