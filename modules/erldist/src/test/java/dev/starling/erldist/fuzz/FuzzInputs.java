package dev.starling.erldist.fuzz;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/**
 * Feeds a parser with noise and with samples that are damaged in many ways. The parser must accept
 * each input or reject it with the declared exception, with bounded memory use. A failure names the
 * input. The same seed produces the same inputs.
 *
 * <pre>
 * FuzzInputs.seeded(1)
 *     .samples(validPackets)
 *     .tokens(new byte[] {0x70}, new byte[] {(byte) 0x83})
 *     .declared(ProtocolException.class)
 *     .allocating(100, 16_384)
 *     .check(FuzzInputs.count(), parser::parse);
 * </pre>
 */
public final class FuzzInputs {
  /** Parses one input. It may return normally or throw the declared exception. */
  public interface Parser {
    void parse(byte[] input) throws Exception;
  }

  private static final int MAX_NOISE_BYTES = 300;
  private static final int MAX_INPUT_BYTES = 4_096;
  private static final int MAX_DAMAGES = 4;

  /** Lengths and counts that parsers often handle incorrectly. */
  private static final long[] NUMBERS = {
    0,
    1,
    2,
    0x7f,
    0x80,
    0xff,
    0x100,
    0x7fff,
    0x8000,
    0xffff,
    0x10000,
    0x7fff_ffffL,
    0x8000_0000L,
    0xffff_fffeL,
    0xffff_ffffL
  };

  /** The number of inputs without a memory check, while classes are loaded and caches filled. */
  private static final int WARM_UP_INPUTS = 2_000;

  private static final int SINGLE_FEEDS = 3;

  private final Random random;
  private List<byte[]> samples = List.of(new byte[0]);
  private List<byte[]> tokens = List.of(new byte[] {0});
  private Class<? extends Exception> declared = Exception.class;
  private long bytesPerInputByte;
  private long fixedBytes = Long.MAX_VALUE;

  private FuzzInputs(long seed) {
    this.random = new Random(seed);
  }

  public static FuzzInputs seeded(long seed) {
    return new FuzzInputs(seed);
  }

  /**
   * Returns the default number of inputs: 200,000, or a million with {@code -Dstarling.long=true}.
   */
  public static int count() {
    return Boolean.getBoolean("starling.long") ? 1_000_000 : 200_000;
  }

  /** Sets the well-formed inputs to damage. */
  public FuzzInputs samples(List<byte[]> wellFormed) {
    samples = List.copyOf(wellFormed);
    return this;
  }

  /**
   * Sets byte sequences that have a meaning for the parser. They are used for noise and inserted
   * into samples.
   */
  public FuzzInputs tokens(byte[]... meaningful) {
    tokens = List.of(meaningful);
    return this;
  }

  /** Sets the only exception that the parser may throw. */
  public FuzzInputs declared(Class<? extends Exception> error) {
    declared = error;
    return this;
  }

  /**
   * Sets the maximum memory in bytes that parsing one input may allocate. Not checked for the first
   * {@value #WARM_UP_INPUTS} inputs.
   */
  public FuzzInputs allocating(long perInputByte, long fixed) {
    bytesPerInputByte = perInputByte;
    fixedBytes = fixed;
    return this;
  }

  /** Feeds {@code count} inputs, and throws an {@link AssertionError} at the first failure. */
  public Result check(int count, Parser parser) {
    int read = 0;
    for (int i = 0; i < count; i++) {
      if (feed(next(), i, i >= WARM_UP_INPUTS, parser)) {
        read++;
      }
    }
    return new Result(read, count - read);
  }

  /** Feeds a single input a few times, and throws an {@link AssertionError} on failure. */
  public void feed(byte[] input, Parser parser) {
    for (int i = 0; i < SINGLE_FEEDS; i++) {
      feed(input, i, i == SINGLE_FEEDS - 1, parser);
    }
  }

  private boolean feed(byte[] input, int index, boolean warm, Parser parser) {
    long most = bytesPerInputByte * input.length + fixedBytes;
    boolean read;
    long allocated;
    int attempts = 0;
    do {
      byte[] copy = input.clone();
      long before = allocatedBytes();
      read = reads(parser, copy, input, index);
      allocated = warm ? allocatedBytes() - before : 0;
      // The first use of some code allocates memory to link it.
    } while (allocated > most && ++attempts < 2);
    if (allocated > most) {
      throw failure("allocated " + allocated + " bytes for", input, index, null);
    }
    return read;
  }

  /**
   * @param copy a copy of {@code input} that the parser may change
   */
  private boolean reads(Parser parser, byte[] copy, byte[] input, int index) {
    try {
      parser.parse(copy);
      return true;
    } catch (Exception e) {
      if (declared.isInstance(e)) {
        return false;
      }
      throw failure(e.getClass().getSimpleName() + " from", input, index, e);
    } catch (StackOverflowError | OutOfMemoryError e) {
      throw failure(e.getClass().getSimpleName() + " from", input, index, e);
    }
  }

  private static AssertionError failure(String what, byte[] input, int index, Throwable cause) {
    return new AssertionError(
        what
            + " input "
            + index
            + ", "
            + input.length
            + " bytes: "
            + HexFormat.of().formatHex(input, 0, Math.min(input.length, MAX_INPUT_BYTES)),
        cause);
  }

  private static long allocatedBytes() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return threads.getThreadAllocatedBytes(Thread.currentThread().getId());
  }

  /** Returns the next input, usually a damaged sample. */
  public byte[] next() {
    byte[] input =
        switch (random.nextInt(8)) {
          case 0 -> noise();
          case 1 -> tokenNoise();
          default -> damaged();
        };
    return input.length <= MAX_INPUT_BYTES ? input : Arrays.copyOf(input, MAX_INPUT_BYTES);
  }

  private byte[] noise() {
    byte[] noise = new byte[random.nextInt(MAX_NOISE_BYTES)];
    random.nextBytes(noise);
    return noise;
  }

  private byte[] tokenNoise() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int length = random.nextInt(MAX_NOISE_BYTES);
    while (out.size() < length) {
      if (random.nextInt(4) == 0) {
        out.write(random.nextInt(256));
      } else {
        out.writeBytes(pick(tokens));
      }
    }
    return out.toByteArray();
  }

  private byte[] damaged() {
    byte[] input = pick(samples).clone();
    int damages = 1 + random.nextInt(MAX_DAMAGES);
    for (int i = 0; i < damages; i++) {
      input = damage(input);
    }
    return input;
  }

  private byte[] damage(byte[] input) {
    int at = random.nextInt(input.length + 1);
    return switch (random.nextInt(8)) {
      case 0 -> flipBit(input);
      case 1 -> Arrays.copyOf(input, at);
      case 2 -> splice(input, at, at, pick(tokens));
      case 3 -> splice(input, at, Math.min(input.length, at + 1 + random.nextInt(4)), new byte[0]);
      case 4 -> overwrite(input, at, number());
      case 5 -> overwrite(input, at, pick(tokens));
      case 6 -> splice(input, at, input.length, tailOf(pick(samples)));
      default -> splice(input, at, at, repeated(input));
    };
  }

  private byte[] flipBit(byte[] input) {
    byte[] flipped = input.clone();
    if (flipped.length > 0) {
      flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(8));
    }
    return flipped;
  }

  private byte[] number() {
    long value = NUMBERS[random.nextInt(NUMBERS.length)];
    byte[] bytes = new byte[1 << random.nextInt(3)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (value >>> (8 * (bytes.length - 1 - i)));
    }
    return bytes;
  }

  private byte[] tailOf(byte[] sample) {
    return Arrays.copyOfRange(sample, random.nextInt(sample.length + 1), sample.length);
  }

  /** Repeats a short piece of the input many times, which creates deep nesting and long runs. */
  private byte[] repeated(byte[] input) {
    int from = random.nextInt(input.length + 1);
    byte[] piece = Arrays.copyOfRange(input, from, Math.min(input.length, from + 8));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int times = 1 << random.nextInt(9); times > 0; times--) {
      out.writeBytes(piece);
    }
    return out.toByteArray();
  }

  private static byte[] overwrite(byte[] input, int at, byte[] bytes) {
    return splice(input, at, Math.min(input.length, at + bytes.length), bytes);
  }

  private static byte[] splice(byte[] input, int from, int to, byte[] bytes) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(input, 0, from);
    out.writeBytes(bytes);
    out.write(input, to, input.length - to);
    return out.toByteArray();
  }

  private byte[] pick(List<byte[]> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** The number of inputs that were accepted and rejected. A useful test has many of both. */
  public record Result(int read, int refused) {}
}
