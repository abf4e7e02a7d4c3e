package dev.starling.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the relative links of all Markdown pages, and looks for the tests that they name. */
class LinksTest {
  private static final Path ROOT = Path.of("..");
  private static final Set<String> GENERATED = Set.of(".git", "target", "node_modules");
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern LINK = Pattern.compile("]\\(([^):#\\s]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern TEST = Pattern.compile("`([A-Z]\\w+Test)[`#]");

  @Test
  void everyLinkAndEveryNamedTestExists() throws IOException {
    assertTrue(Files.exists(ROOT.resolve("ARCHITECTURE.md")));
    assertEquals(List.of(), faults(ROOT));
  }

  @Test
  void missingFilesHeadingsAndTestsAreReported(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("b.md"), "# The `first` one, again\n");
    Files.writeString(
        root.resolve("a.md"),
        "[1](b.md#the-first-one-again) [2](b.md#second) [3](c.md) [4](https://x.example) `NoTest`");

    assertEquals(List.of("a.md: b.md#second", "a.md: c.md", "a.md: NoTest"), faults(root));
  }

  private static List<String> faults(Path root) throws IOException {
    List<Path> files = files(root);
    Set<String> names = new HashSet<>();
    files.forEach(file -> names.add(file.getFileName().toString()));
    List<String> faults = new ArrayList<>();
    for (Path page : files.stream().filter(file -> file.toString().endsWith(".md")).toList()) {
      String text = prose(page);
      for (MatchResult link : LINK.matcher(text).results().toList()) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        String anchor = link.group(2);
        if (!Files.exists(target) || (anchor != null && !anchors(target).contains(anchor))) {
          faults.add(
              root.relativize(page) + ": " + link.group(1) + (anchor == null ? "" : "#" + anchor));
        }
      }
      TEST.matcher(text)
          .results()
          .filter(test -> !names.contains(test.group(1) + ".java"))
          .forEach(test -> faults.add(root.relativize(page) + ": " + test.group(1)));
    }
    return faults;
  }

  /** Returns the anchors that GitHub gives to the headings of a page. */
  private static Set<String> anchors(Path page) throws IOException {
    Set<String> anchors = new HashSet<>();
    for (MatchResult heading : HEADING.matcher(prose(page)).results().toList()) {
      String anchor =
          heading
              .group(1)
              .toLowerCase(Locale.ROOT)
              .replaceAll("[^\\p{L}\\d _-]", "")
              .replace(' ', '-');
      String unique = anchor;
      for (int repetition = 1; !anchors.add(unique); repetition++) {
        unique = anchor + "-" + repetition;
      }
    }
    return anchors;
  }

  private static String prose(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }

  private static List<Path> files(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return GENERATED.contains(String.valueOf(folder.getFileName()))
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            files.add(file);
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }
}
