package dev.starling.desugar;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Replaces {@code invokedynamic} in compiled classes by ordinary code.
 *
 * <p>javac uses this instruction for lambda expressions, method references and the generated
 * methods of records. The JVM links each one when it runs for the first time, which slows down the
 * start of a node and its first failover. Classes behave the same with and without this step.
 */
public final class Desugar {
  private static final String LAMBDA = "$$Lambda$";
  private static final String CLASS_FILE = ".class";

  private final Path folder;

  /** All classes in the folder, by internal name. */
  private final Map<String, ClassNode> classes = new TreeMap<>();

  private Desugar(Path folder) {
    this.folder = folder;
  }

  /** Rewrites the class files in a folder, which is the only argument. Idempotent. */
  public static void main(String... arguments) throws IOException {
    if (arguments.length != 1 || !Files.isDirectory(Path.of(arguments[0]))) {
      throw new IllegalArgumentException(
          "expected one folder with compiled classes, got " + List.of(arguments));
    }
    new Desugar(Path.of(arguments[0])).run();
  }

  private void run() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(each -> each.toString().endsWith(CLASS_FILE)).toList()) {
        ClassNode node = new ClassNode();
        new ClassReader(Files.readAllBytes(file)).accept(node, 0);
        classes.put(node.name, node);
      }
    }
    deleteUnusedLambdas();
    for (ClassNode node : classes.values()) {
      if (!node.name.contains(LAMBDA)) {
        rewrite(node);
      }
    }
  }

  /** Deletes the lambdas of classes that were removed or compiled again since the last run. */
  private void deleteUnusedLambdas() throws IOException {
    for (ClassNode node : classes.values()) {
      if (node.name.contains(LAMBDA)) {
        ClassNode host = classes.get(node.nestHostClass);
        if (host == null || !isNestMember(node, host)) {
          Files.delete(file(node));
        }
      }
    }
  }

  private void rewrite(ClassNode owner) throws IOException {
    ClassNode host = owner.nestHostClass == null ? owner : classes.get(owner.nestHostClass);
    if (host == null) {
      throw new IOException(owner.nestHostClass + " is missing in " + folder + "; compile again");
    }
    List<LambdaClass> lambdas = new ArrayList<>();
    boolean changed = false;
    for (MethodNode method : owner.methods) {
      for (InvokeDynamicInsnNode call : dynamicCalls(method)) {
        if (LambdaClass.canReplace(call)) {
          renameBody(owner, call);
          LambdaClass lambda = new LambdaClass(owner.name + LAMBDA + lambdas.size(), call);
          method.instructions.set(call, lambda.creation());
          lambdas.add(lambda);
          changed = true;
        } else if (RecordMethods.canReplace(call)) {
          RecordMethods.replaceBody(method, call);
          changed = true;
        }
      }
    }
    if (changed) {
      write(owner, host, lambdas);
    }
  }

  private static List<InvokeDynamicInsnNode> dynamicCalls(MethodNode method) {
    List<InvokeDynamicInsnNode> calls = new ArrayList<>();
    for (AbstractInsnNode instruction : method.instructions) {
      if (instruction instanceof InvokeDynamicInsnNode call) {
        calls.add(call);
      }
    }
    return calls;
  }

  private static boolean isNestMember(ClassNode node, ClassNode host) {
    return host.nestMembers != null && host.nestMembers.contains(node.name);
  }

  /**
   * Renames the body of a lambda expression from {@code lambda$run$0} to {@code run$lambda$0}.
   * ArchUnit ignores methods with javac's names unless an {@code invokedynamic} refers to them, so
   * rules would no longer check these bodies.
   */
  private static void renameBody(ClassNode owner, InvokeDynamicInsnNode call) {
    Handle body = (Handle) call.bsmArgs[1];
    String name = body.getName().replaceFirst("^lambda\\$(.*)\\$", "$1\\$lambda\\$");
    for (MethodNode method : owner.methods) {
      if (method.name.equals(body.getName())) {
        method.name = name;
      }
    }
    call.bsmArgs[1] =
        new Handle(body.getTag(), body.getOwner(), name, body.getDesc(), body.isInterface());
  }

  /** Writes the owner last, so that the next run completes an interrupted one. */
  private void write(ClassNode owner, ClassNode host, List<LambdaClass> lambdas)
      throws IOException {
    for (LambdaClass lambda : lambdas) {
      ClassNode generated = lambda.generate(host);
      write(generated);
      // Only members of the nest may call the private method that contains the lambda's body.
      if (!isNestMember(generated, host)) {
        host.visitNestMember(generated.name);
      }
    }
    if (!host.name.equals(owner.name)) {
      write(host);
    }
    write(owner);
  }

  private void write(ClassNode node) throws IOException {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    node.accept(writer);
    Files.write(file(node), writer.toByteArray());
  }

  private Path file(ClassNode node) {
    return folder.resolve(node.name + CLASS_FILE);
  }
}
