package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MessageCodecTest {
  private static final Pattern EXAMPLE = Pattern.compile("```hex (\\w+)\n([0-9a-f\n]+)```");

  /** The expected content of the examples in the documentation. */
  private static final Map<String, Message> MEANING =
      Map.of(
          "hello",
          new SessionMessage.Hello(
              1795358138000000L,
              OptionalLong.of(1795358000000000L),
              "0.1.0",
              List.of(),
              "",
              null,
              null),
          "ping",
          new SessionMessage.Ping(42, 0),
          "pong",
          new SessionMessage.Pong(42),
          "probe",
          new SessionMessage.Probe("c@127.0.0.1"),
          "probed",
          new SessionMessage.Probed("c@127.0.0.1"),
          "leave",
          new SessionMessage.Leave(),
          "started",
          new SessionMessage.Started(1795358138000000L),
          "crowd",
          new SessionMessage.Crowd(7, 50_000),
          "forget",
          new SessionMessage.Forget("c@127.0.0.1"),
          "twin",
          new SessionMessage.Twin());

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    assertPageIsTrue("starling.md", MEANING);
  }

  /** Checks that the examples of a page decode to the expected messages and back. */
  static void assertPageIsTrue(String page, Map<String, Message> meanings) throws Exception {
    Map<String, byte[]> examples = examples(page);
    assertEquals(meanings.keySet(), examples.keySet());
    for (Map.Entry<String, byte[]> example : examples.entrySet()) {
      Term term = decode(example.getValue());
      Message meaning = meanings.get(example.getKey());
      assertEquals(new MessageCodec.Known(meaning), MessageCodec.decode(term), example.getKey());
      assertEquals(term, MessageCodec.encode(meaning), example.getKey());
      assertEquals(term, throughTheCodec(MessageCodec.encode(meaning)), example.getKey());
      MessageBytesTest.assertSameAsWithTerms(meaning);
    }
  }

  /** Replaces fields of a message. */
  static TupleTerm withFields(TupleTerm message, MapTerm changed) {
    Map<Term, Term> fields = new HashMap<>(((MapTerm) message.get(3)).entries());
    fields.putAll(changed.entries());
    return TupleTerm.of(message.get(0), message.get(1), message.get(2), new MapTerm(fields));
  }

  @Test
  void unknownKeysAreIgnored() {
    MapTerm fields =
        map(Map.of("seq", IntegerTerm.of(7), "color", Atom.of("red"), "deep", MapTerm.EMPTY));
    assertEquals(
        new MessageCodec.Known(new SessionMessage.Ping(7, 0)),
        MessageCodec.decode(envelope(1, "ping", fields)));
  }

  @Test
  void reportsUnknownKindsAndVersions() {
    assertEquals(
        new MessageCodec.Unknown("dance"),
        MessageCodec.decode(envelope(1, "dance", MapTerm.EMPTY)));
    assertInstanceOf(
        MessageCodec.Unknown.class, MessageCodec.decode(envelope(2, "ping", MapTerm.EMPTY)));
  }

  @Test
  void acceptsAHelloWithACommonVersion() {
    Map<String, Term> fields = new HashMap<>();
    fields.put("incarnation", IntegerTerm.of(5));
    fields.put("release", BinaryTerm.utf8("9.0"));
    fields.put("versions", ListTerm.of(IntegerTerm.of(1), IntegerTerm.of(9)));
    assertEquals(
        new MessageCodec.Known(
            new SessionMessage.Hello(1, 5, OptionalLong.empty(), "9.0", List.of(), "", null, null)),
        MessageCodec.decode(envelope(9, "hello", map(fields))));

    fields.put("versions", ListTerm.of(IntegerTerm.of(8), IntegerTerm.of(9)));
    assertEquals(
        new MessageCodec.NoCommonVersion(List.of(8L, 9L)),
        MessageCodec.decode(envelope(9, "hello", map(fields))));

    fields.remove("versions");
    assertEquals(
        new MessageCodec.NoCommonVersion(List.of(9L)),
        MessageCodec.decode(envelope(9, "hello", map(fields))));
  }

  @Test
  void explainsMalformedMessages() {
    assertMalformed("expected {starling, Version, Kind, Map}", Atom.of("starling"));
    assertMalformed("expected", TupleTerm.of(Atom.of("starling"), IntegerTerm.of(1)));
    assertMalformed(
        "expected",
        TupleTerm.of(Atom.of("starlings"), IntegerTerm.of(1), Atom.of("ping"), MapTerm.EMPTY));
    assertMalformed("seq is no 64-bit integer", envelope(1, "ping", MapTerm.EMPTY));
    assertMalformed(
        "seq is no 64-bit integer",
        envelope(1, "pong", map(Map.of("seq", IntegerTerm.of(BigInteger.ONE.shiftLeft(64))))));
    assertMalformed(
        "target is no binary",
        envelope(1, "probe", map(Map.of("target", BinaryTerm.wrap(new byte[256])))));
    assertMalformed(
        "features has 65 elements",
        envelope(
            1,
            "hello",
            map(
                Map.of(
                    "incarnation",
                    IntegerTerm.of(1),
                    "release",
                    BinaryTerm.utf8("1"),
                    "versions",
                    ListTerm.of(IntegerTerm.of(1)),
                    "features",
                    new ListTerm(Collections.nCopies(65, BinaryTerm.utf8("x")))))));
  }

  static void assertMalformed(String why, Term term) {
    MessageCodec.Malformed malformed =
        assertInstanceOf(MessageCodec.Malformed.class, MessageCodec.decode(term));
    assertTrue(malformed.detail().contains(why), malformed.detail());
  }

  static TupleTerm envelope(int version, String kind, MapTerm fields) {
    return TupleTerm.of(Atom.of("starling"), IntegerTerm.of(version), Atom.of(kind), fields);
  }

  private static MapTerm map(Map<String, Term> fields) {
    Map<Term, Term> entries = new HashMap<>();
    fields.forEach((key, value) -> entries.put(Atom.of(key), value));
    return new MapTerm(entries);
  }

  static Map<String, byte[]> examples(String page) throws Exception {
    Map<String, byte[]> examples = new HashMap<>();
    Matcher matcher =
        EXAMPLE.matcher(Files.readString(Path.of("../../docs/internals/protocols/" + page)));
    while (matcher.find()) {
      examples.put(matcher.group(1), HexFormat.of().parseHex(matcher.group(2).replace("\n", "")));
    }
    return examples;
  }

  static Term decode(byte[] bytes) throws Exception {
    return new TermDecoder(TermLimits.DEFAULT).decodeExternal(Unpooled.wrappedBuffer(bytes));
  }

  static Term throughTheCodec(Term term) throws Exception {
    ByteBuf buffer = Unpooled.buffer();
    TermEncoder.encodeExternal(term, buffer);
    return new TermDecoder(TermLimits.DEFAULT).decodeExternal(buffer);
  }
}
