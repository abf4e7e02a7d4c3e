package dev.starling.spring.internal.caches;

import java.lang.System.Logger.Level;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;

/**
 * Writes the key of a cache as words, from which another instance makes an equal key.
 *
 * <p>Each part is two words: its type, and its text or the number of its parts. An instance creates
 * only those records and enums that it has seen in keys of its own, so a message cannot make it
 * load a class. Thread-safe.
 */
public final class CacheKeys {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");
  private static final int MAX_WORDS = 256;
  private static final int MAX_CHARACTERS = 2_000;
  private static final String NULL = "null";
  private static final String LIST = "list";
  private static final String ARGUMENTS = "arguments";

  private static final Map<String, Function<String, Object>> PARSERS =
      Map.ofEntries(
          parser(String.class, text -> text),
          parser(Long.class, Long::valueOf),
          parser(Integer.class, Integer::valueOf),
          parser(Short.class, Short::valueOf),
          parser(Byte.class, Byte::valueOf),
          parser(Double.class, Double::valueOf),
          parser(Float.class, Float::valueOf),
          parser(Boolean.class, Boolean::valueOf),
          parser(Character.class, text -> text.charAt(0)),
          parser(BigInteger.class, BigInteger::new),
          parser(BigDecimal.class, BigDecimal::new),
          parser(UUID.class, UUID::fromString),
          parser(Instant.class, Instant::parse),
          parser(Duration.class, Duration::parse),
          parser(LocalDate.class, LocalDate::parse),
          parser(LocalDateTime.class, LocalDateTime::parse),
          parser(YearMonth.class, YearMonth::parse),
          parser(Locale.class, text -> Locale.forLanguageTag(text.replace('_', '-'))));

  private final Map<String, Class<?>> seen = new ConcurrentHashMap<>();
  private final Set<Class<?>> reported = ConcurrentHashMap.newKeySet();

  private static Map.Entry<String, Function<String, Object>> parser(
      Class<?> type, Function<String, Object> parser) {
    return Map.entry(type.getName(), parser);
  }

  /** Notes the classes in a key that this instance caches. */
  void learn(Object key) {
    try {
      write(key, new ArrayList<>());
    } catch (ReflectiveOperationException | RuntimeException e) {
      // It matters only when such a key is evicted.
    }
  }

  /** Returns the words of a key; none if other instances cannot make an equal key. */
  public List<String> write(String cache, Object key) {
    List<String> words = new ArrayList<>();
    try {
      write(key, words);
      if (key.equals(read(words))) {
        return words;
      }
      report(cache, key, "a copy of the key is not equal to it");
    } catch (ReflectiveOperationException | RuntimeException e) {
      report(cache, key, e.getMessage());
    }
    return List.of();
  }

  private void report(String cache, Object key, @Nullable String why) {
    if (reported.add(key.getClass())) {
      LOG.log(
          Level.WARNING,
          "other instances clear the whole cache {0} when a key is evicted, because {1}; use"
              + " strings, numbers, enums or records as keys",
          cache,
          why);
    }
  }

  private void write(@Nullable Object part, List<String> words)
      throws ReflectiveOperationException {
    if (part == null) {
      add(words, NULL, "");
    } else if (PARSERS.containsKey(part.getClass().getName())) {
      add(words, part.getClass().getName(), part.toString());
    } else if (part instanceof Enum<?> constant) {
      add(words, see(constant.getDeclaringClass()), constant.name());
    } else if (part instanceof List<?> list) {
      writeAll(LIST, list, words);
    } else if (part instanceof SimpleKey) {
      Object[] arguments = (Object[]) field(SimpleKey.class, "params", part);
      writeAll(ARGUMENTS, Arrays.asList(Objects.requireNonNull(arguments)), words);
    } else if (part instanceof Record) {
      List<@Nullable Object> components = new ArrayList<>();
      for (RecordComponent component : part.getClass().getRecordComponents()) {
        components.add(field(part.getClass(), component.getName(), part));
      }
      writeAll(see(part.getClass()), components, words);
    } else {
      throw new IllegalArgumentException("they cannot copy a " + part.getClass().getTypeName());
    }
  }

  private void writeAll(String type, List<?> parts, List<String> words)
      throws ReflectiveOperationException {
    add(words, type, Integer.toString(parts.size()));
    for (Object part : parts) {
      write(part, words);
    }
  }

  private static void add(List<String> words, String type, String text) {
    if (words.size() >= MAX_WORDS || text.length() > MAX_CHARACTERS) {
      throw new IllegalArgumentException("the key is too large");
    }
    words.add(type);
    words.add(text);
  }

  private String see(Class<?> type) {
    seen.putIfAbsent(type.getName(), type);
    return type.getName();
  }

  private static @Nullable Object field(Class<?> type, String name, Object of)
      throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(of);
  }

  /** Returns the key that the words stand for; null if this instance cannot make it. */
  public @Nullable Object read(List<String> words) {
    if (words.isEmpty()
        || words.size() > MAX_WORDS
        || words.stream().anyMatch(word -> word.length() > MAX_CHARACTERS)) {
      return null;
    }
    try {
      Iterator<String> rest = words.iterator();
      Object key = read(rest);
      return rest.hasNext() ? null : key;
    } catch (ReflectiveOperationException | RuntimeException e) {
      return null; // Another version of the application may have other keys.
    }
  }

  private @Nullable Object read(Iterator<String> words) throws ReflectiveOperationException {
    String name = words.next();
    String text = words.next();
    Function<String, Object> parser = PARSERS.get(name);
    if (parser != null) {
      return parser.apply(text);
    }
    return switch (name) {
      case NULL -> null;
      case LIST -> readAll(text, words);
      case ARGUMENTS -> new SimpleKey(readAll(text, words).toArray());
      default -> readOwn(Objects.requireNonNull(seen.get(name)), text, words);
    };
  }

  private Object readOwn(Class<?> type, String text, Iterator<String> words)
      throws ReflectiveOperationException {
    if (type.isEnum()) {
      return Arrays.stream(type.getEnumConstants())
          .filter(constant -> ((Enum<?>) constant).name().equals(text))
          .findFirst()
          .orElseThrow();
    }
    Constructor<?> constructor =
        type.getDeclaredConstructor(
            Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new));
    constructor.setAccessible(true);
    return constructor.newInstance(readAll(text, words).toArray());
  }

  private List<@Nullable Object> readAll(String count, Iterator<String> words)
      throws ReflectiveOperationException {
    List<@Nullable Object> parts = new ArrayList<>();
    for (int left = Integer.parseInt(count); left > 0; left--) {
      parts.add(read(words));
    }
    return parts;
  }
}
