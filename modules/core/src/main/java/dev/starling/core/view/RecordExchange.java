package dev.starling.core.view;

import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Replicates the {@link MemberTable}. A node offers each new record on all of its links, and
 * requests it from the first node that offers it. Digests repair what was lost on the way.
 */
final class RecordExchange {
  /** Time between two digests. After this time, an unanswered request may be repeated, too. */
  private static final long REPAIR_NANOS = 2_000_000_000L;

  private static final int MAX_REQUESTED = 8_192;

  private final MemberTable table;
  private final ProtocolEffects effects;

  /** The versions that were requested since the last repair, by id. */
  private Map<Long, Long> requested = new HashMap<>();

  /** The nodes that this one has links to. */
  private List<String> partners = List.of();

  private long digest;
  private long repairedNanos;
  private int repairs;

  RecordExchange(Now now, MemberTable table, ProtocolEffects effects) {
    this.table = table;
    this.effects = effects;
    this.repairedNanos = now.nanos();
  }

  /** Offers changed records on existing links, and all records on new links. */
  void update(List<String> linked) {
    List<Member> news = new ArrayList<>();
    addIfNew(table.self(), news);
    for (Member member : table.others()) {
      if (member.isReachable() || member.record.left()) {
        addIfNew(member, news);
      }
    }
    sendCommanders(news, linked);
    List<ViewMessage.Offer> offers = offers(news);
    Set<String> known = new HashSet<>(partners);
    for (String node : linked) {
      send(node, known.contains(node) ? offers : offers(table.reachable()));
    }
    partners = linked;
    digest = table.digest();
  }

  /**
   * Nodes without a commander wait for its record, so it is sent without an offer and a request.
   */
  private void sendCommanders(List<Member> news, List<String> linked) {
    for (Member member : news) {
      if (member.record.term() > member.sentTerm) {
        member.sentTerm = member.record.term();
        ViewMessage.Records record = new ViewMessage.Records(List.of(member.record));
        linked.forEach(node -> effects.send(node, record));
      }
    }
  }

  private static void addIfNew(Member member, List<Member> news) {
    if (!member.offered) {
      member.offered = true;
      news.add(member);
    }
  }

  private static List<ViewMessage.Offer> offers(List<Member> members) {
    List<ViewMessage.Offer> offers = new ArrayList<>();
    for (int from = 0; from < members.size(); from += ViewMessage.MAX_RECORDS) {
      long[] ids = new long[Math.min(ViewMessage.MAX_RECORDS, members.size() - from)];
      long[] versions = new long[ids.length];
      for (int i = 0; i < ids.length; i++) {
        ids[i] = members.get(from + i).id;
        versions[i] = members.get(from + i).record.version();
      }
      offers.add(new ViewMessage.Offer(LongList.wrap(ids), LongList.wrap(versions)));
    }
    return offers;
  }

  private void send(String node, List<ViewMessage.Offer> offers) {
    offers.forEach(offer -> effects.send(node, offer));
  }

  /** Sends the digest to the next partner in turn, if that is due. */
  void repair(Now now, long patienceNanos) {
    if (now.nanos() - repairedNanos >= REPAIR_NANOS + patienceNanos && !partners.isEmpty()) {
      repairedNanos = now.nanos();
      requested = new HashMap<>();
      effects.send(
          partners.get(Math.floorMod(repairs++, partners.size())), new ViewMessage.Digest(digest));
    }
  }

  void handleDigest(String from, ViewMessage.Digest theirs) {
    if (theirs.digest() != digest) {
      send(from, offers(table.reachable()));
    }
  }

  void handleOffer(String from, ViewMessage.Offer offer) {
    long[] missing = new long[offer.ids().size()];
    int count = 0;
    for (int i = 0; i < missing.length && requested.size() < MAX_REQUESTED; i++) {
      long id = offer.ids().get(i);
      long version = offer.versions().get(i);
      Member known = table.get(id);
      if ((known == null || known.record.version() < version)
          && requested.getOrDefault(id, Long.MIN_VALUE) < version) {
        requested.put(id, version);
        missing[count++] = id;
      }
    }
    if (count > 0) {
      effects.send(from, new ViewMessage.Request(LongList.wrap(Arrays.copyOf(missing, count))));
    }
  }

  void handleRequest(String from, ViewMessage.Request request) {
    List<MemberRecord> records = new ArrayList<>();
    for (int i = 0; i < request.ids().size(); i++) {
      Member member = table.get(request.ids().get(i));
      if (member != null) {
        records.add(member.record);
      }
    }
    effects.send(from, new ViewMessage.Records(records));
  }

  /** Sends the last record of this node, which will not be there to answer requests. */
  void handleLeave() {
    ViewMessage.Records last = new ViewMessage.Records(List.of(table.self().record));
    partners.forEach(node -> effects.send(node, last));
  }
}
