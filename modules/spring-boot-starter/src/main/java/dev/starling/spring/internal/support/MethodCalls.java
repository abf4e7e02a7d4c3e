package dev.starling.spring.internal.support;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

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

  MethodCalls(MethodModel method) {
    access = method.flags().flagsMask();
    name = method.methodName().stringValue();
    descriptor = method.methodType().stringValue();
    if (method.code().orElse(null) instanceof CodeAttribute code) {
      boolean hasReceiver = (access & ClassFile.ACC_STATIC) == 0;
      Paths paths = new Paths(code);
      paths.follow(Origins.atStart(method.methodTypeSymbol(), hasReceiver, code.maxLocals()));
      paths.before.forEach((at, origins) -> add(paths.instruction(at), origins));
    }
  }

  List<Call> calls() {
    return calls;
  }

  private void add(Instruction instruction, Origins origins) {
    if (instruction instanceof InvokeInstruction call) {
      add(call.method(), origins.ofInputs(call.typeSymbol(), call.opcode() != Opcode.INVOKESTATIC));
    } else if (instruction instanceof InvokeDynamicInstruction lambda) {
      List<Integer> captured = origins.ofInputs(lambda.typeSymbol(), false);
      BeanCode.bodiesOf(lambda).forEach(body -> add(body, captured));
    }
  }

  private void add(MemberRefEntry method, List<Integer> origins) {
    String owner = method.owner().asInternalName();
    calls.add(new Call(owner, method.name().stringValue(), method.type().stringValue(), origins));
  }

  /** Follows all paths through the code, until the origins before each instruction stay. */
  private static final class Paths {
    /** By the offset in the code. It lacks instructions that no path reaches. */
    final SortedMap<Integer, Origins> before = new TreeMap<>();

    private final CodeAttribute code;
    private final Map<Integer, Instruction> instructions = new HashMap<>();
    private final NavigableSet<Integer> changed = new TreeSet<>();

    Paths(CodeAttribute code) {
      this.code = code;
      int at = 0;
      for (CodeElement element : code) {
        if (element instanceof Instruction instruction) {
          instructions.put(at, instruction);
          at += instruction.sizeInBytes();
        }
      }
    }

    Instruction instruction(int at) {
      return Objects.requireNonNull(instructions.get(at));
    }

    void follow(Origins start) {
      reach(0, start);
      while (!changed.isEmpty()) {
        step(changed.removeFirst());
      }
    }

    private void step(int at) {
      Origins origins = Objects.requireNonNull(before.get(at));
      for (ExceptionCatch each : code.exceptionHandlers()) {
        if (code.labelToBci(each.tryStart()) <= at && at < code.labelToBci(each.tryEnd())) {
          jump(each.handler(), List.of(), origins.caught());
        }
      }
      Instruction instruction = instruction(at);
      int next = at + instruction.sizeInBytes();
      Origins after = origins.after(instruction);
      switch (instruction) {
        case ReturnInstruction _, ThrowInstruction _ -> {}
        case TableSwitchInstruction table -> jump(table.defaultTarget(), table.cases(), after);
        case LookupSwitchInstruction table -> jump(table.defaultTarget(), table.cases(), after);
        case BranchInstruction branch -> {
          jump(branch.target(), List.of(), after);
          if (branch.opcode() != Opcode.GOTO && branch.opcode() != Opcode.GOTO_W) {
            reach(next, after);
          }
        }
        default -> reach(next, after);
      }
    }

    private void jump(Label target, List<SwitchCase> further, Origins origins) {
      reach(code.labelToBci(target), origins);
      further.forEach(each -> reach(code.labelToBci(each.target()), origins));
    }

    private void reach(int at, Origins origins) {
      Origins known = before.putIfAbsent(at, origins.copy());
      if (known == null || known.merge(origins)) {
        changed.add(at);
      }
    }
  }
}
