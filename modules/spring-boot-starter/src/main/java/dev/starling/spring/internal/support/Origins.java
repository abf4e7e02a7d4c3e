package dev.starling.spring.internal.support;

import static dev.starling.spring.internal.support.MethodCalls.OUTER;
import static dev.starling.spring.internal.support.MethodCalls.UNKNOWN;

import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The {@linkplain MethodCalls origin} of each local variable and operand at one point of a method.
 * As in the JVM, a long or a double takes two slots (JVMS 2.6).
 */
final class Origins {
  private final int locals;

  /** The local variables, and then the operand stack. */
  private final List<Integer> slots;

  private Origins(int locals, List<Integer> slots) {
    this.locals = locals;
    this.slots = new ArrayList<>(slots);
  }

  static Origins atStart(MethodTypeDesc method, boolean hasReceiver, int locals) {
    Origins start = new Origins(locals, List.of());
    int input = 0;
    for (int size : inputSizes(method, hasReceiver)) {
      start.push(size, input++);
    }
    start.push(locals - start.slots.size(), UNKNOWN);
    return start;
  }

  /** Returns the origins in a handler of an exception that is thrown here. */
  Origins caught() {
    Origins caught = new Origins(locals, slots.subList(0, locals));
    caught.push(1, UNKNOWN);
    return caught;
  }

  Origins after(Instruction instruction) {
    Origins after = new Origins(locals, slots);
    after.run(instruction);
    return after;
  }

  Origins copy() {
    return new Origins(locals, slots);
  }

  /** Forgets what differs on another path to this point. Returns whether there was anything. */
  boolean merge(Origins other) {
    boolean changed = false;
    for (int i = 0; i < slots.size(); i++) {
      if (!slots.get(i).equals(other.slots.get(i))) {
        changed |= slots.set(i, UNKNOWN) != UNKNOWN;
      }
    }
    return changed;
  }

  /** Returns the origins of the receiver and the arguments of a call at this point. */
  List<Integer> ofInputs(MethodTypeDesc method, boolean hasReceiver) {
    return copy().popInputs(method, hasReceiver);
  }

  private void run(Instruction instruction) {
    switch (instruction) {
      case LoadInstruction load -> push(load.typeKind().slotSize(), slots.get(load.slot()));
      case StoreInstruction store -> slots.set(store.slot(), pop(store.typeKind().slotSize()));
      case IncrementInstruction increment -> slots.set(increment.slot(), UNKNOWN);
      case ConstantInstruction constant -> replace(0, constant.typeKind().slotSize());
      case ArrayLoadInstruction load -> replace(2, load.typeKind().slotSize());
      case ArrayStoreInstruction store -> pop(2 + store.typeKind().slotSize());
      case NewMultiArrayInstruction array -> replace(array.dimensions(), 1);
      case ConvertInstruction convert -> {
        int origin = pop(convert.fromType().slotSize());
        push(convert.toType().slotSize(), convert.opcode() == Opcode.I2L ? origin : UNKNOWN);
      }
      case OperatorInstruction operator -> compute(operator);
      case FieldInstruction field -> access(field);
      case InvokeInstruction call -> {
        List<Integer> inputs = popInputs(call.typeSymbol(), call.opcode() != Opcode.INVOKESTATIC);
        int result = inputs.size() == 1 && isBoxing(call) ? inputs.getFirst() : UNKNOWN;
        push(sizeOf(call.typeSymbol().returnType()), result);
      }
      case InvokeDynamicInstruction call -> {
        popInputs(call.typeSymbol(), false);
        push(sizeOf(call.typeSymbol().returnType()), UNKNOWN);
      }
      case BranchInstruction branch -> {
        switch (branch.opcode()) {
          case GOTO, GOTO_W -> {}
          case IFEQ, IFNE, IFLT, IFGE, IFGT, IFLE, IFNULL, IFNONNULL -> pop(1);
          default -> pop(2);
        }
      }
      default -> runUntyped(instruction.opcode());
    }
  }

  private void runUntyped(Opcode opcode) {
    switch (opcode) {
      case NEW -> replace(0, 1);
      case NEWARRAY, ANEWARRAY, INSTANCEOF -> replace(1, 1);
      case POP, MONITORENTER, MONITOREXIT, TABLESWITCH, LOOKUPSWITCH -> pop(1);
      case POP2 -> pop(2);
      case DUP -> duplicate(1, 0);
      case DUP_X1 -> duplicate(1, 1);
      case DUP_X2 -> duplicate(1, 2);
      case DUP2 -> duplicate(2, 0);
      case DUP2_X1 -> duplicate(2, 1);
      case DUP2_X2 -> duplicate(2, 2);
      case SWAP -> Collections.swap(slots, slots.size() - 1, slots.size() - 2);
      default -> {} // A cast keeps the origin, and nothing follows a return or a throw.
    }
  }

  private void compute(OperatorInstruction operator) {
    int size = operator.typeKind().slotSize();
    switch (operator.opcode()) {
      case ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> replace(size, size);
      case LCMP, FCMPL, FCMPG, DCMPL, DCMPG -> replace(2 * size, 1);
      case LSHL, LSHR, LUSHR -> replace(size + 1, size);
      default -> replace(2 * size, size);
    }
  }

  private void access(FieldInstruction field) {
    int size = sizeOf(field.typeSymbol());
    switch (field.opcode()) {
      case GETSTATIC -> replace(0, size);
      case PUTSTATIC -> pop(size);
      case PUTFIELD -> pop(1 + size);
      default -> {
        pop(1);
        push(size, isOuter(field) ? OUTER : UNKNOWN);
      }
    }
  }

  private static boolean isOuter(FieldInstruction field) {
    String name = field.name().stringValue();
    return name.startsWith("this$")
        || (name.equals("receiver") && field.type().equalsString("Ljava/lang/Object;"));
  }

  private static boolean isBoxing(InvokeInstruction call) {
    String name = call.name().stringValue();
    return call.owner().asInternalName().startsWith("java/lang/")
        && (name.equals("valueOf") || name.endsWith("Value"));
  }

  private List<Integer> popInputs(MethodTypeDesc method, boolean hasReceiver) {
    List<Integer> inputs = new ArrayList<>();
    inputSizes(method, hasReceiver).reversed().forEach(size -> inputs.addFirst(pop(size)));
    return inputs;
  }

  private static List<Integer> inputSizes(MethodTypeDesc method, boolean hasReceiver) {
    List<Integer> sizes = new ArrayList<>(hasReceiver ? List.of(1) : List.of());
    method.parameterList().forEach(type -> sizes.add(sizeOf(type)));
    return sizes;
  }

  private static int sizeOf(ClassDesc type) {
    return TypeKind.from(type).slotSize();
  }

  private void duplicate(int size, int skipped) {
    int top = slots.size();
    slots.addAll(top - size - skipped, List.copyOf(slots.subList(top - size, top)));
  }

  private void replace(int popped, int pushed) {
    pop(popped);
    push(pushed, UNKNOWN);
  }

  private int pop(int size) {
    int origin = UNKNOWN;
    for (int i = 0; i < size; i++) {
      origin = slots.removeLast();
    }
    return origin;
  }

  private void push(int size, int origin) {
    slots.addAll(Collections.nCopies(size, origin));
  }
}
