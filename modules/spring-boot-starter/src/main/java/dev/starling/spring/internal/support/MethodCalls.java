package dev.starling.spring.internal.support;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.BasicInterpreter;
import org.objectweb.asm.tree.analysis.BasicValue;
import org.objectweb.asm.tree.analysis.Frame;

/**
 * Lists the calls in the byte code of one method, and where their arguments come from. An origin is
 * the index of an input of the method, counting its receiver, or one of the constants.
 */
final class MethodCalls {
  static final int UNKNOWN = -1;

  /** The object around an inner class, or the one to which Kotlin has bound a function. */
  static final int OUTER = -2;

  /** A call, or the making of a lambda, whose arguments are then those that it captures. */
  record Call(String owner, String name, String descriptor, List<Integer> origins) {}

  final int access;
  final String name;
  final String descriptor;

  private final List<Call> calls = new ArrayList<>();

  MethodCalls(String owner, MethodNode method) throws AnalyzerException {
    access = method.access;
    name = method.name;
    descriptor = method.desc;
    Frame<BasicValue>[] frames = new Analyzer<>(new Origins()).analyze(owner, method);
    for (int i = 0; i < frames.length; i++) {
      if (frames[i] != null) {
        add(method.instructions.get(i), frames[i]);
      }
    }
  }

  List<Call> calls() {
    return calls;
  }

  private void add(AbstractInsnNode instruction, Frame<BasicValue> frame) {
    if (instruction instanceof MethodInsnNode call) {
      int receivers = call.getOpcode() == Opcodes.INVOKESTATIC ? 0 : 1;
      List<Integer> origins = top(frame, Type.getArgumentTypes(call.desc).length + receivers);
      calls.add(new Call(call.owner, call.name, call.desc, origins));
    } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
      List<Integer> captured = top(frame, Type.getArgumentTypes(lambda.desc).length);
      for (Object argument : lambda.bsmArgs) {
        if (argument instanceof Handle body) {
          calls.add(new Call(body.getOwner(), body.getName(), body.getDesc(), captured));
        }
      }
    }
  }

  private static List<Integer> top(Frame<BasicValue> frame, int count) {
    return IntStream.range(frame.getStackSize() - count, frame.getStackSize())
        .mapToObj(index -> originOf(frame.getStack(index)))
        .toList();
  }

  private static int originOf(BasicValue value) {
    return value instanceof Traced traced ? traced.origin : UNKNOWN;
  }

  private static final class Traced extends BasicValue {
    final int origin;

    Traced(BasicValue value, int origin) {
      super(value.getType());
      this.origin = origin;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof BasicValue value && super.equals(value) && originOf(value) == origin;
    }

    @Override
    public int hashCode() {
      return origin;
    }
  }

  private static final class Origins extends BasicInterpreter {
    private int inputs;

    Origins() {
      super(Opcodes.ASM9);
    }

    @Override
    public BasicValue newParameterValue(boolean hasReceiver, int slot, Type type) {
      return new Traced(newValue(type), inputs++);
    }

    @Override
    public @Nullable BasicValue unaryOperation(AbstractInsnNode step, BasicValue value)
        throws AnalyzerException {
      BasicValue result = super.unaryOperation(step, value);
      if (step.getOpcode() == CHECKCAST || step.getOpcode() == I2L) {
        return new Traced(result, originOf(value));
      }
      return step.getOpcode() == GETFIELD && isOuter((FieldInsnNode) step)
          ? new Traced(result, OUTER)
          : result;
    }

    private static boolean isOuter(FieldInsnNode field) {
      return field.name.startsWith("this$")
          || (field.name.equals("receiver") && field.desc.equals("Ljava/lang/Object;"));
    }

    @Override
    public @Nullable BasicValue naryOperation(
        AbstractInsnNode step, List<? extends BasicValue> values) throws AnalyzerException {
      BasicValue result = super.naryOperation(step, values);
      boolean isBoxing =
          step instanceof MethodInsnNode call
              && call.owner.startsWith("java/lang/")
              && values.size() == 1
              && (call.name.equals("valueOf") || call.name.endsWith("Value"));
      return isBoxing && result != null ? new Traced(result, originOf(values.get(0))) : result;
    }

    @Override
    public BasicValue merge(BasicValue one, BasicValue other) {
      return originOf(one) == originOf(other)
          ? super.merge(new Traced(one, originOf(one)), other)
          : super.merge(new Traced(one, UNKNOWN), new Traced(other, UNKNOWN));
    }
  }
}
