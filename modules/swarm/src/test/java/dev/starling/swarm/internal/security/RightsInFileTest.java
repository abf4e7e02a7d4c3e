package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import dev.starling.swarm.Swarm;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RightsInFileTest {
  @Test
  void namesPatternsInTheSyntaxOfOtherPrograms(@TempDir Path folder) throws Exception {
    Path rules = folder.resolve("rules");
    for (String pattern :
        List.of(
            "a@10.0.0.0/24",
            "a@h[1-4]",
            "a@h?",
            "a@.*\\.org",
            "!a@h",
            "a?@h",
            "+@h",
            "a@+",
            "a@h:9100")) {
      Files.writeString(rules, "# a@x/y\n*@*.org [send]\na@::1 all # why?\n" + pattern + " all\n");
      List<String> warnings = new RightsInFile(rules).warnings();
      assertEquals(1, warnings.size(), pattern);
      assertTrue(warnings.get(0).startsWith(rules + ", line 4: "), warnings.get(0));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '~',
      textBlock =
          """
          read:maps/a/# => read:maps/a/*
          read:maps/+/speed => read:maps/*/speed
          subscribe:alarms.> => subscribe:alarms.*
          read:entities/truck# => read:entities/truck*
          read:entities/truck% => read:entities/truck*
          write:maps/a/%u/# => write:maps/a/{name}/*
          write:entities/%c => write:entities/{name}
          write:entities/$user => write:entities/{name}
          write:entities/<name> => write:entities/{name}
          write:entities/:name => write:entities/{name}
          write:maps/a/{name}/ => write:maps/a/{name}/*
          read:maps/a/b%2F* => read:maps/a/b/*
          read:maps/a/*; => read:maps/a/*
          tag:a;tag:b => tag:a tag:b
          read:maps/a/"*" => read:maps/a/*
          publish:'alarms' => publish:alarms
          read:maps/a/.* => read:maps/a/*
          read:entities/truck[0-9]+ => read:entities/truck*
          read:entities/truck? => read:entities/truck*
          to:base@10.0.0.1:9100 => to:base@10.0.0.1
          to:base@+ => to:base@*
          """)
  void namesAGrantInTheSyntaxOfABrokerAndItsRightForm(String typed, String meant) {
    List<String> warnings = ForeignSyntax.warnings("f", "a@* all\nt*@fleet restricted " + typed);
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).startsWith("f, line 2: "), warnings.get(0));
    assertTrue(warnings.get(0).endsWith("you probably mean " + meant), warnings.get(0));
    assertEquals(List.of(), ForeignSyntax.warnings("f", "t*@fleet restricted " + meant));
  }

  @ParameterizedTest
  @ValueSource(strings = {"van@fleet refuse\n", "van@fleet refuse\nunlisted refuse\n"})
  void rightsThatOnlyRefuseAreAnError(String text, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("rights"), text);
    String error =
        assertThrows(IllegalArgumentException.class, () -> new RightsInFile(file)).getMessage();
    assertTrue(error.startsWith(file.toString()) && error.contains("*@* all"), error);
    assertThrows(IllegalArgumentException.class, () -> Swarm.builder().rights(Rights.parse(text)));

    RightsInFile running = new RightsInFile(Files.writeString(file, "*@* all\n"));
    Files.writeString(file, text);
    running.refresh(changed -> fail("the rights have changed"));
    assertTrue(String.valueOf(running.failure()).contains(error), running.failure());

    Files.writeString(file, text + "*@* all\n");
    assertEquals(List.of(), new RightsInFile(file).warnings());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "van@fleet refuse\n", "*@* all\nvan@fleet"})
  void aCutFileReadmitsNobody(String part, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("rights"), "van@fleet refuse\n*@* all\n");
    RightsInFile rights = new RightsInFile(file);
    Files.writeString(file, part);
    rights.refresh(changed -> fail("the rights have changed"));
    assertTrue(String.valueOf(rights.failure()).contains("incomplete"));
  }

  @Test
  void logsEachReadmission(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("rights");
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    Handler handler =
        new StreamHandler() {
          @Override
          public synchronized void publish(LogRecord entry) {
            String line = new SimpleFormatter().formatMessage(entry);
            if (line.startsWith("readmitted") && line.contains(file.toString())) {
              lines.add(line.substring(line.lastIndexOf(": ") + 2));
            }
          }
        };
    Logger logger = Logger.getLogger("dev.starling.swarm");
    logger.addHandler(handler);
    try {
      RightsInFile rights = new RightsInFile(Files.writeString(file, "*@* all\n"));
      for (int round = 0; round < 2; round++) {
        for (String refused : List.of("van1@f bus@f car@f", "van*@f", "car@f")) {
          Files.writeString(file, refused.replaceAll(" |$", " refuse\n") + "*@* all\n");
          rights.refresh(changed -> {});
        }
        assertEquals("bus@f, car@f", lines.poll(30, TimeUnit.SECONDS));
        assertEquals("van*@f", lines.poll(30, TimeUnit.SECONDS));
      }
    } finally {
      logger.removeHandler(handler);
    }
  }

  @Test
  void doesNotDoubtOrdinaryGrants() {
    String text =
        """
        unlisted refuse # as for a+b@h
        "t*@fleet": [restricted, "to:base@*", 'publish:alarms']
        t*@fleet restricted to:a@::1 to:a@fe80::1:9100 quota:4m subscribe:#general subscribe:c++
        t*@fleet restricted read:maps/phones/+4930* read:maps/a/urn:x:1 read:maps/a/** tag:a.b
        """;
    assertEquals(List.of(), ForeignSyntax.warnings("f", text));
  }

  @Test
  void namesEachLineOfALongFileInFewWarnings() {
    List<String> warnings = ForeignSyntax.warnings("f", "t@f restricted tag:#\n".repeat(102));
    assertEquals(101, warnings.size());
    assertTrue(warnings.get(100).endsWith(": 101, 102"), warnings.get(100));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\uFEFF\r\n",
        "# exported at noon\n",
        "unlisted refuse\n",
        "unlisted allow\n",
        "unlisted refuse\nbase@* all\ntruck*@fleet ",
        "base@* all\n",
        "base@* all\ntruck*@fleet restricted\nunlisted ref"
      })
  void keepsItsRightsWhileTheFileIsIncomplete(String part, @TempDir Path folder) throws Exception {
    String whole = "base@* all\ntruck*@fleet restricted\nunlisted refuse\n";
    Path file = Files.writeString(folder.resolve("rights"), whole);
    RightsInFile rights = new RightsInFile(file);
    List<Rights> changes = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      Files.writeString(file, part);
      rights.refresh(changes::add);
      assertTrue(String.valueOf(rights.failure()).contains(file.toString()));
      Files.writeString(file, whole);
      rights.refresh(changes::add);
      assertNull(rights.failure());
    }
    assertEquals(List.of(), changes);
  }

  @ParameterizedTest
  @CsvSource({
    "a@* all;unlisted refuse, a@* all;unlisted allow, true",
    "a@* all;unlisted refuse, unlisted refuse;b@* all, true",
    "a@* all;t@* restricted, a@* all, false",
    "a@* all;t@* restricted, a@* all;unlisted allow, true",
    "a@* all;t@* restricted;unlisted refuse, a@* all;t@* restricted, true",
    "a@* all;t@* restricted, '', false",
    "a@* all;unlisted refuse, '', false",
    "a@* all, '', false"
  })
  void admitsUnlistedNamesOnlyIfTheFileSaysSo(
      String before, String after, boolean isUsed, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("rights"), before.replace(';', '\n'));
    RightsInFile rights = new RightsInFile(file);
    Files.writeString(file, after.replace(';', '\n'));
    List<Rights> changes = new ArrayList<>();
    rights.refresh(changes::add);
    assertEquals(isUsed ? 1 : 0, changes.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\uFEFF\r\n", "# exported at noon\n", "unlisted allow\n"})
  void aFileWithoutRulesRefusesTheStart(String text, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("rights"), text);
    String error =
        assertThrows(IllegalArgumentException.class, () -> Swarm.builder().rightsFile(file))
            .getMessage();
    assertTrue(error.startsWith(file + " has no rule") && error.contains("*@* all"), error);
  }

  @ParameterizedTest
  @CsvSource({
    "a@* all;t@* restricted, a@h, true",
    "a@* all;t@* restricted;unlisted allow, a@h, false",
    "a@* all;t@* restricted, t@h, false",
    "a@* all;t@* restricted;unlisted refuse, t@h, true",
    "a@* all, a@h, false"
  })
  void aRestrictedLineRefusesUnlistedNamesOnAllButSuchLeaves(
      String lines, String self, boolean refuses) {
    Rights applied = RightsAccess.of(Rights.parse(lines.replace(';', '\n'))).appliedBy(self);
    assertEquals(refuses, RightsAccess.of(applied).refuses("van@h"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aNameInTheLastLineIsWholeOnceTheLineEnds(String encoding, @TempDir Path folder)
      throws Exception {
    Charset charset = Charset.forName(encoding);
    String stolen = "truck7@fleet restricted\n";
    String before = "unlisted refuse\n" + stolen + "truck8@fleet restricted\ndisplay@hq";
    for (String mark : encoding.equals("UTF-8") ? List.of("", "\uFEFF") : List.of("\uFEFF")) {
      for (String lineBreak : List.of("\n", "\r\n", "\r")) {
        for (String end : List.of("\n", " \t\n", "\n\n", "\n  ", " # hall\n", "\n# end")) {
          Path file = Files.writeString(folder.resolve("rights"), before + "\n");
          RightsInFile rights = new RightsInFile(file);
          String cut = mark + before.replace(stolen, "");
          for (String blanks : List.of("", " ")) {
            Files.writeString(file, (cut + blanks).replace("\n", lineBreak), charset);
            rights.refresh(changed -> {});
            assertTrue(String.valueOf(rights.failure()).contains("ends after a name"));
            assertFalse(RightsAccess.of(rights.rights()).refuses("truck7@fleet"));
          }
          Files.writeString(file, (cut + end).replace("\n", lineBreak), charset);
          rights.refresh(changed -> {});
          assertNull(rights.failure());
          assertTrue(RightsAccess.of(rights.rights()).refuses("truck7@fleet"));
          assertFalse(RightsAccess.of(rights.rights()).refuses("display@hq"));
        }
      }
    }
  }

  @Test
  void passesOnChangesThatAreUsable(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("rights"), "a@* send");
    RightsInFile rights = new RightsInFile(file);
    List<Rights> changes = new ArrayList<>();
    rights.refresh(changes::add);
    Files.writeString(file, "a@* sent");
    rights.refresh(changes::add);
    assertEquals(List.of(), changes);

    Files.writeString(file, "a@* write");
    rights.refresh(changes::add);
    rights.refresh(changes::add);
    assertEquals(1, changes.size());
    assertEquals(Set.of(Right.WRITE), changes.get(0).of("a@host"));
  }
}
