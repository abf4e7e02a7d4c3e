package dev.starling.fuzz;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.starling.app.cli.OptionFileTarget;
import dev.starling.erldist.codec.CompressedTermTarget;
import dev.starling.erldist.codec.TermTarget;
import dev.starling.erldist.connection.frame.FrameTarget;
import dev.starling.erldist.connection.handshake.HandshakeTarget;
import dev.starling.journal.JournalFilesTarget;
import dev.starling.server.backup.BackupTarget;
import dev.starling.swarm.internal.disk.JournalRecordsTarget;
import dev.starling.swarm.internal.wire.BundleTarget;
import dev.starling.swarm.internal.wire.MessageTarget;
import dev.starling.swarm.internal.wire.PackedDeltaTarget;
import java.lang.management.ManagementFactory;
import java.util.List;

/** The formats that are fuzzed. */
enum Format {
  TERMS,
  FRAMES,
  DELTAS,
  JOURNAL,
  BACKUP,
  OPTIONS;

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** Returns the parsers of this format. */
  List<Target> targets() {
    return switch (this) {
      case TERMS -> List.of(new TermTarget(), new CompressedTermTarget());
      case FRAMES ->
          List.of(
              new FrameTarget(), new HandshakeTarget(), new MessageTarget(), new BundleTarget());
      case DELTAS -> List.of(new PackedDeltaTarget());
      case JOURNAL -> List.of(new JournalFilesTarget(), new JournalRecordsTarget());
      case BACKUP -> List.of(new BackupTarget());
      case OPTIONS -> List.of(new OptionFileTarget());
    };
  }

  /** Calls {@link Target#check}, and fails if that allocates too much. */
  static boolean check(Target target, byte[] input) throws Exception {
    long most = target.maxAllocatedBytes(input.length);
    // The first use of some code allocates memory to load and link it.
    for (boolean isRepeated = false; ; isRepeated = true) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      boolean accepted = target.check(input);
      long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      if (allocated <= most) {
        return accepted;
      }
      assertTrue(!isRepeated, "allocated " + allocated + " bytes, more than " + most);
    }
  }
}
