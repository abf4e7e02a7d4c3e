package dev.starling.spring.internal.support;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Lists the calls in the byte code of one method, and where their arguments come from.
 *
 * <p>An origin is the index of an input of the method, counting its receiver, or one of the
 * constants. The code is read once from top to bottom, with one origin for each slot of the operand
 * stack and of the local variables (JVMS 2.6). An input that is assigned anywhere is unknown.
 */
final class MethodCalls extends MethodVisitor {
  static final int UNKNOWN = -1;

  /** The object around an inner class, or the one to which Kotlin has bound a function. */
  static final int OUTER = -2;

  /** A call, or the making of a lambda, whose arguments are then those that it captures. */
  record Call(String owner, String name, String descriptor, List<Integer> origins) {}

  final int access;
  final String name;
  final String descriptor;

  private final List<Call> calls = new ArrayList<>();
  private final Map<Integer, Integer> inputsBySlot = new HashMap<>();
  private final Map<Integer, Integer> locals = new HashMap<>();
  private final Set<Integer> assigned = new HashSet<>();
  private final Map<Label, List<Integer>> stacksAtJumps = new HashMap<>();
  private List<Integer> stack = new ArrayList<>();
  private boolean fallsThrough = true;

  MethodCalls(int access, String name, String descriptor) {
    super(SpringAsmInfo.ASM_VERSION);
    this.access = access;
    this.name = name;
    this.descriptor = descriptor;
    int slot = 0;
    for (int size : inputSizes(descriptor, (access & Opcodes.ACC_STATIC) == 0)) {
      inputsBySlot.put(slot, inputsBySlot.size());
      slot += size;
    }
    locals.putAll(inputsBySlot);
  }

  List<Call> calls() {
    return calls;
  }

  private static List<Integer> inputSizes(String descriptor, boolean hasReceiver) {
    List<Integer> sizes = new ArrayList<>(hasReceiver ? List.of(1) : List.of());
    Stream.of(Type.getArgumentTypes(descriptor)).forEach(type -> sizes.add(type.getSize()));
    return sizes;
  }

  private int pop(int slots) {
    int origin = UNKNOWN;
    for (int i = 0; i < slots; i++) {
      origin = stack.isEmpty() ? UNKNOWN : stack.remove(stack.size() - 1);
    }
    return origin;
  }

  private void push(int slots, int origin) {
    stack.addAll(Collections.nCopies(slots, origin));
  }

  private void compute(int popped, int pushed) {
    pop(popped);
    push(pushed, UNKNOWN);
  }

  private List<Integer> popInputs(String type, boolean hasReceiver) {
    List<Integer> inputs = inputSizes(type, hasReceiver);
    for (int i = inputs.size() - 1; i >= 0; i--) {
      inputs.set(i, pop(inputs.get(i)));
    }
    return inputs;
  }

  /** Typed instructions come in the order int, long, float, double, and then those of one slot. */
  private static int size(int offset) {
    return offset == 1 || offset == 3 ? 2 : 1;
  }

  @Override
  public void visitInsn(int opcode) {
    switch (opcode) {
      case Opcodes.NOP -> {}
      case Opcodes.LCONST_0, Opcodes.LCONST_1, Opcodes.DCONST_0, Opcodes.DCONST_1 -> compute(0, 2);
      case Opcodes.POP, Opcodes.MONITORENTER, Opcodes.MONITOREXIT -> pop(1);
      case Opcodes.POP2 -> pop(2);
      case Opcodes.DUP, Opcodes.DUP_X1, Opcodes.DUP_X2 -> duplicate(1, opcode - Opcodes.DUP);
      case Opcodes.DUP2, Opcodes.DUP2_X1, Opcodes.DUP2_X2 -> duplicate(2, opcode - Opcodes.DUP2);
      case Opcodes.SWAP -> stack.addAll(List.of(pop(1), pop(1)));
      case Opcodes.I2L -> push(2, pop(1));
      case Opcodes.I2D, Opcodes.F2L, Opcodes.F2D -> compute(1, 2);
      case Opcodes.L2I, Opcodes.L2F, Opcodes.D2I, Opcodes.D2F, Opcodes.FCMPL, Opcodes.FCMPG ->
          compute(2, 1);
      case Opcodes.L2D, Opcodes.D2L, Opcodes.LNEG, Opcodes.DNEG -> compute(2, 2);
      case Opcodes.I2F, Opcodes.F2I, Opcodes.I2B, Opcodes.I2C, Opcodes.I2S -> compute(1, 1);
      case Opcodes.INEG, Opcodes.FNEG, Opcodes.ARRAYLENGTH -> compute(1, 1);
      case Opcodes.LSHL, Opcodes.LSHR, Opcodes.LUSHR -> compute(3, 2);
      case Opcodes.LCMP, Opcodes.DCMPL, Opcodes.DCMPG -> compute(4, 1);
      default -> visitRange(opcode);
    }
  }

  private void visitRange(int opcode) {
    if (opcode < Opcodes.IALOAD) {
      compute(0, 1);
    } else if (opcode <= Opcodes.SALOAD) {
      compute(2, size(opcode - Opcodes.IALOAD));
    } else if (opcode <= Opcodes.SASTORE) {
      pop(2 + size(opcode - Opcodes.IASTORE));
    } else if (opcode <= Opcodes.LXOR) {
      int size = size((opcode - Opcodes.IADD) % 2);
      compute(2 * size, size);
    } else {
      endBlock(); // A return or a throw.
    }
  }

  private void duplicate(int slots, int below) {
    int top = stack.size();
    if (top >= slots + below) {
      stack.addAll(top - slots - below, List.copyOf(stack.subList(top - slots, top)));
    }
  }

  @Override
  public void visitVarInsn(int opcode, int slot) {
    if (opcode <= Opcodes.ALOAD) {
      push(size(opcode - Opcodes.ILOAD), locals.getOrDefault(slot, UNKNOWN));
    } else {
      assign(slot, pop(size(opcode - Opcodes.ISTORE)));
    }
  }

  @Override
  public void visitIincInsn(int slot, int increment) {
    assign(slot, UNKNOWN);
  }

  /** A loop can bring the new value to earlier calls, so a copy of a parameter is not trusted. */
  private void assign(int slot, int origin) {
    boolean isParameter = origin > 0 && (access & Opcodes.ACC_STATIC) == 0;
    locals.put(slot, isParameter ? UNKNOWN : origin);
    assigned.add(inputsBySlot.getOrDefault(slot, UNKNOWN));
  }

  @Override
  public void visitIntInsn(int opcode, int operand) {
    compute(opcode == Opcodes.NEWARRAY ? 1 : 0, 1);
  }

  @Override
  public void visitLdcInsn(Object value) {
    compute(0, value instanceof Long || value instanceof Double ? 2 : 1);
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    if (opcode != Opcodes.CHECKCAST) {
      compute(opcode == Opcodes.NEW ? 0 : 1, 1);
    }
  }

  @Override
  public void visitMultiANewArrayInsn(String type, int dimensions) {
    compute(dimensions, 1);
  }

  @Override
  public void visitFieldInsn(int opcode, String owner, String field, String type) {
    int size = Type.getType(type).getSize();
    switch (opcode) {
      case Opcodes.GETSTATIC -> compute(0, size);
      case Opcodes.PUTSTATIC -> pop(size);
      case Opcodes.PUTFIELD -> pop(size + 1);
      default -> {
        pop(1);
        boolean isBound = field.equals("receiver") && type.equals("Ljava/lang/Object;");
        push(size, isBound || field.startsWith("this$") ? OUTER : UNKNOWN);
      }
    }
  }

  @Override
  public void visitMethodInsn(
      int opcode, String owner, String method, String type, boolean isInterface) {
    List<Integer> origins = popInputs(type, opcode != Opcodes.INVOKESTATIC);
    calls.add(new Call(owner, method, type, origins));
    boolean isBoxing =
        owner.startsWith("java/lang/")
            && origins.size() == 1
            && (method.equals("valueOf") || method.endsWith("Value"));
    push(Type.getReturnType(type).getSize(), isBoxing ? origins.get(0) : UNKNOWN);
  }

  @Override
  public void visitInvokeDynamicInsn(
      String method, String type, Handle bootstrap, Object... arguments) {
    List<Integer> captured = popInputs(type, false);
    for (Object argument : arguments) {
      if (argument instanceof Handle body) {
        calls.add(new Call(body.getOwner(), body.getName(), body.getDesc(), captured));
      }
    }
    compute(0, Type.getReturnType(type).getSize());
  }

  @Override
  public void visitJumpInsn(int opcode, Label target) {
    if (opcode == Opcodes.GOTO) {
      jump(target);
      endBlock();
    } else {
      pop(opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE ? 2 : 1);
      jump(target);
    }
  }

  @Override
  public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... targets) {
    visitLookupSwitchInsn(otherwise, new int[0], targets);
  }

  @Override
  public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] targets) {
    pop(1);
    jump(otherwise);
    Stream.of(targets).forEach(this::jump);
    endBlock();
  }

  private void jump(Label target) {
    List<Integer> merged = stacksAtJumps.computeIfAbsent(target, any -> new ArrayList<>(stack));
    for (int i = 0; i < Math.min(merged.size(), stack.size()); i++) {
      if (!merged.get(i).equals(stack.get(i))) {
        merged.set(i, UNKNOWN);
      }
    }
  }

  private void endBlock() {
    stack.clear();
    fallsThrough = false;
  }

  @Override
  public void visitLabel(Label label) {
    if (fallsThrough) {
      jump(label);
    }
    stack = new ArrayList<>(stacksAtJumps.getOrDefault(label, List.of()));
    fallsThrough = true;
  }

  @Override
  public void visitEnd() {
    for (Call call : calls) {
      call.origins().replaceAll(origin -> assigned.contains(origin) ? UNKNOWN : origin);
    }
  }
}
