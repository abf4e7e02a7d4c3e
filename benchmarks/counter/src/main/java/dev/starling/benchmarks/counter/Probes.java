package dev.starling.benchmarks.counter;

import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Adds calls of the {@link Meter} to a class. */
final class Probes {
  private static final String METER = Type.getInternalName(Meter.class);

  /** The methods that wait for the disk, by their interface. */
  private static final Map<String, String> SYNCS =
      Map.of(
          "dev/starling/journal/StorageFile",
          "force",
          "dev/starling/journal/Storage",
          "syncDirectory");

  private Probes() {}

  /** Returns the changed class file. Only the instructions of the product are counted. */
  static byte[] addTo(byte[] classFile, boolean isProduct) {
    ClassNode type = new ClassNode();
    new ClassReader(classFile).accept(type, 0);
    for (MethodNode method : type.methods) {
      InsnList code = method.instructions;
      if (code.size() == 0) {
        continue;
      }
      AbstractInsnNode[] original = code.toArray();
      if (isProduct) {
        countBlocks(code, original);
        method.maxStack++;
      } else if (type.interfaces.stream().map(SYNCS::get).anyMatch(method.name::equals)) {
        code.insert(call("synced", "()V"));
      }
      markOwner(code, original, isProduct ? "inProduct" : "inSimulator");
      if (type.name.equals("dev/starling/core/SwarmCore") && method.name.equals("handle")) {
        markStep(code, original);
      }
    }
    ClassWriter writer = new ClassWriter(0);
    type.accept(writer);
    return writer.toByteArray();
  }

  /** Reports the length of each basic block at its end. A frame marks the target of a jump. */
  private static void countBlocks(InsnList code, AbstractInsnNode[] original) {
    int length = 0;
    AbstractInsnNode last = original[0];
    for (AbstractInsnNode next : original) {
      if (next.getOpcode() >= 0) {
        length++;
        last = next;
      }
      if (leavesBlock(next)) {
        code.insertBefore(next, executed(length));
        length = 0;
      } else if (next instanceof FrameNode && length > 0) {
        code.insert(last, executed(length));
        length = 0;
      }
    }
  }

  private static boolean leavesBlock(AbstractInsnNode instruction) {
    int opcode = instruction.getOpcode();
    boolean switchesOrReturns = opcode >= Opcodes.TABLESWITCH && opcode <= Opcodes.RETURN;
    return instruction instanceof JumpInsnNode || switchesOrReturns || opcode == Opcodes.ATHROW;
  }

  /** Tells whose code runs, when the method begins and whenever a call returns to it. */
  private static void markOwner(InsnList code, AbstractInsnNode[] original, String owner) {
    code.insert(call(owner, "()V"));
    for (AbstractInsnNode instruction : original) {
      if (instruction instanceof MethodInsnNode) {
        code.insert(instruction, call(owner, "()V"));
      }
    }
  }

  private static void markStep(InsnList code, AbstractInsnNode[] original) {
    code.insert(callWithThis("stepBegins"));
    for (AbstractInsnNode instruction : original) {
      if (instruction.getOpcode() == Opcodes.RETURN) {
        code.insertBefore(instruction, callWithThis("stepEnds"));
      }
    }
  }

  private static InsnList callWithThis(String method) {
    InsnList probe = new InsnList();
    probe.add(new VarInsnNode(Opcodes.ALOAD, 0));
    probe.add(call(method, "(Ljava/lang/Object;)V"));
    return probe;
  }

  private static InsnList executed(int instructions) {
    InsnList probe = new InsnList();
    probe.add(new LdcInsnNode(instructions));
    probe.add(call("executed", "(I)V"));
    return probe;
  }

  private static MethodInsnNode call(String method, String descriptor) {
    return new MethodInsnNode(Opcodes.INVOKESTATIC, METER, method, descriptor);
  }
}
