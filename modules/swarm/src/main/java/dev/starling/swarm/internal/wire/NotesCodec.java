package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Profile.Beginning;
import dev.starling.core.message.Profile.Notes;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The optional keys of {@code topology_state} that carry {@link Notes}. */
final class NotesCodec {
  private NotesCodec() {}

  static void put(FieldWriter out, Notes notes) {
    if (notes.diskFails()) {
      out.put("disk_fails", true);
    }
    if (notes.diskWaits()) {
      out.put("disk_waits", true);
    }
    if (notes.patient()) {
      out.put("patient", true);
    }
    if (notes.slow()) {
      out.put("slow", true);
    }
    if (notes.beginning() != Beginning.NONE) {
      out.put("beginning", notes.beginning());
    }
    List<Integer> jobs = notes.jobs();
    if (jobs != null) {
      out.put("jobs", new ListTerm(jobs.stream().<Term>map(IntegerTerm::of).toList()));
    }
  }

  static Notes get(FieldReader in) throws FieldException {
    return new Notes(
        in.get("disk_fails") != null && in.bool("disk_fails"),
        in.get("disk_waits") != null && in.bool("disk_waits"),
        in.get("patient") != null && in.bool("patient"),
        in.get("slow") != null && in.bool("slow"),
        in.get("jobs") == null ? null : jobs(in.list("jobs")),
        beginning(in.get("beginning")));
  }

  private static Beginning beginning(@Nullable Term term) {
    if (term == null) {
      return Beginning.NONE;
    }
    return Stream.of(Beginning.values())
        .filter(each -> FieldWriter.atom(each).equals(term))
        .findFirst()
        .orElse(Beginning.NONE);
  }

  private static List<Integer> jobs(List<Term> terms) throws FieldException {
    if (terms.size() > Notes.MAX_JOBS) {
      throw new FieldException("jobs has more than " + Notes.MAX_JOBS + " elements");
    }
    List<Integer> jobs = new ArrayList<>();
    for (Term term : terms) {
      jobs.add((int) FieldReader.integer("jobs", term));
    }
    return List.copyOf(jobs);
  }
}
