package dev.starling.compat;

import static java.lang.reflect.Modifier.isAbstract;
import static java.lang.reflect.Modifier.isFinal;
import static java.lang.reflect.Modifier.isProtected;
import static java.lang.reflect.Modifier.isPublic;
import static java.lang.reflect.Modifier.isStatic;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReader;
import java.lang.module.ModuleReference;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericDeclaration;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes classes as far as other programs can use them, compiled or as source.
 *
 * <p>Inherited members count as members, so a method may move to a supertype. Records, enums and
 * interfaces may grow.
 */
final class JavaApi {
  private final Surface surface = new Surface();

  Surface surface() {
    return surface;
  }

  /** Adds the packages that the module of {@code member} exports to all other modules. */
  JavaApi addModuleOf(Class<?> member) throws IOException, ReflectiveOperationException {
    ModuleReference module = ModuleFinder.of(location(member)).findAll().iterator().next();
    List<String> exported =
        module.descriptor().exports().stream()
            .filter(export -> !export.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .toList();
    String subject = "module " + module.descriptor().name();
    exported.forEach(name -> surface.offer(subject, "exports " + name));
    module.descriptor().requires().stream()
        .filter(it -> it.modifiers().contains(ModuleDescriptor.Requires.Modifier.TRANSITIVE))
        .forEach(it -> surface.offer(subject, "requires transitive " + it.name()));
    try (ModuleReader reader = module.open();
        Stream<String> files = reader.list()) {
      addClasses(files.toList(), exported);
    }
    return this;
  }

  /** Adds the package of {@code member}, for an artifact that is no module. */
  JavaApi addPackageOf(Class<?> member) throws IOException, ReflectiveOperationException {
    Path location = location(member);
    if (Files.isDirectory(location)) {
      addClasses(filesIn(location), List.of(member.getPackageName()));
    } else {
      try (FileSystem jar = FileSystems.newFileSystem(location)) {
        addClasses(filesIn(jar.getPath("/")), List.of(member.getPackageName()));
      }
    }
    return this;
  }

  /** Adds a class, unless other packages cannot see it. */
  JavaApi add(Class<?> type) {
    if (!isVisible(type)) {
      return this;
    }
    String subject = type.getName();
    surface.offer(subject, access(type.getModifiers()) + kind(type) + typeParameters(type));
    boolean extensible = isExtensible(type);
    if (extensible) {
      surface.offer(subject, "can be extended");
    }
    for (Class<?> owner : withSupertypes(type)) {
      Stream.concat(
              Stream.ofNullable(owner.getGenericSuperclass()),
              Arrays.stream(owner.getGenericInterfaces()))
          .filter(JavaApi::isVisibleSupertype)
          .forEach(supertype -> surface.offer(subject, "is a " + supertype.getTypeName()));
      if (owner.getName().startsWith("dev.starling.")) {
        addMembers(type, owner, extensible);
      }
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isUsable(constructor, extensible)) {
        String access = isAbstract(type.getModifiers()) ? "super" : access(constructor) + "new";
        surface.offer(subject, access + signature(constructor));
      }
    }
    return this;
  }

  private void addClasses(List<String> files, List<String> packages) throws ClassNotFoundException {
    for (String file : files) {
      String name = file.replace('/', '.').replaceFirst("\\.class$", "");
      String inPackage = name.substring(0, Math.max(0, name.lastIndexOf('.')));
      if (file.endsWith(".class") && packages.contains(inPackage)) {
        add(Class.forName(name, false, JavaApi.class.getClassLoader()));
      }
    }
  }

  private void addMembers(Class<?> type, Class<?> owner, boolean extensible) {
    for (Field field : owner.getDeclaredFields()) {
      if (isUsable(field, extensible)) {
        String fact = access(field) + field.getGenericType().getTypeName() + " " + field.getName();
        surface.offer(type.getName(), fact);
        if (!isFinal(field.getModifiers())) {
          surface.offer(type.getName(), "can assign " + field.getName());
        }
      }
    }
    for (Method method : owner.getDeclaredMethods()) {
      boolean isStatic = isStatic(method.getModifiers());
      boolean inherited = owner == type || !(isStatic && owner.isInterface());
      if (inherited && isUsable(method, extensible) && !overridesObject(method)) {
        String result = method.getGenericReturnType().getTypeName();
        surface.offer(
            type.getName(), access(method) + result + " " + method.getName() + signature(method));
        if (extensible && !isStatic && isFinal(method.getModifiers())) {
          surface.demand(type.getName(), "no override of " + erased(method));
        }
      }
    }
  }

  private static Set<Class<?>> withSupertypes(Class<?> type) {
    Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
    Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
        .forEach(supertype -> all.addAll(withSupertypes(supertype)));
    return all;
  }

  /** Leaves out {@code Object} and the JDK's {@code Constable}, which say nothing about a type. */
  private static boolean isVisibleSupertype(Type supertype) {
    Class<?> raw =
        (Class<?>)
            (supertype instanceof ParameterizedType generic ? generic.getRawType() : supertype);
    return isVisible(raw)
        && raw != Object.class
        && !raw.getName().startsWith("java.lang.constant.");
  }

  private static boolean isVisible(Class<?> type) {
    Class<?> outer = type.getEnclosingClass();
    return (isPublic(type.getModifiers()) || isProtected(type.getModifiers()))
        && (outer == null || isVisible(outer));
  }

  private static boolean isExtensible(Class<?> type) {
    return !isFinal(type.getModifiers())
        && !type.isSealed()
        && (type.isInterface()
            || Arrays.stream(type.getDeclaredConstructors()).anyMatch(it -> isUsable(it, true)));
  }

  private static boolean isUsable(Member member, boolean extensible) {
    int modifiers = member.getModifiers();
    return !member.isSynthetic() && (isPublic(modifiers) || (extensible && isProtected(modifiers)));
  }

  private static boolean overridesObject(Method method) {
    return Set.of("equals(java.lang.Object)", "hashCode()", "toString()").contains(erased(method));
  }

  private static String kind(Class<?> type) {
    if (type.isInterface()) {
      return type.isAnnotation() ? "annotation" : "interface";
    }
    return type.isEnum() ? "enum" : type.isRecord() ? "record" : "class";
  }

  private static String access(Member member) {
    return access(member.getModifiers());
  }

  private static String access(int modifiers) {
    return (isProtected(modifiers) ? "protected " : "") + (isStatic(modifiers) ? "static " : "");
  }

  private static String signature(Executable executable) {
    String parameters = names(Arrays.stream(executable.getGenericParameterTypes()));
    String checked =
        names(
            Arrays.stream(executable.getGenericExceptionTypes())
                .filter(it -> !(it instanceof Class<?> type && isUnchecked(type))));
    return typeParameters(executable)
        + "("
        + (executable.isVarArgs() ? parameters.replaceFirst("\\[]$", "...") : parameters)
        + ")"
        + (checked.isEmpty() ? "" : " throws " + checked);
  }

  private static boolean isUnchecked(Class<?> exception) {
    return RuntimeException.class.isAssignableFrom(exception)
        || Error.class.isAssignableFrom(exception);
  }

  private static String typeParameters(GenericDeclaration declaration) {
    List<String> declared = new ArrayList<>();
    for (TypeVariable<?> variable : declaration.getTypeParameters()) {
      String bounds = names(Arrays.stream(variable.getBounds()).filter(it -> it != Object.class));
      declared.add(variable.getName() + (bounds.isEmpty() ? "" : " extends " + bounds));
    }
    return declared.isEmpty() ? "" : "<" + String.join(", ", declared) + ">";
  }

  private static String erased(Method method) {
    return method.getName() + "(" + names(Arrays.stream(method.getParameterTypes())) + ")";
  }

  private static String names(Stream<? extends Type> types) {
    return types.map(Type::getTypeName).collect(joining(", "));
  }

  private static List<String> filesIn(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.map(file -> root.relativize(file).toString()).toList();
    }
  }

  private static Path location(Class<?> member) throws IOException {
    try {
      return Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException(e);
    }
  }
}
