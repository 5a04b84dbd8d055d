package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.RevertPreview;
import io.quorate.proto.admin.AdminAction;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What users compile against has no type of the libraries that stand behind it. */
class PublicApiTest {
  private static final List<String> HIDDEN =
      List.of("io.vertx.", "io.netty.", "com.google.protobuf.", "io.quorate.v1.");

  @Test
  void showsNoTypeOfLibraries() throws Exception {
    List<String> shown = new ArrayList<>();
    for (Class<?> type : publicTypes()) {
      Stream<Executable> callable =
          Stream.concat(
              Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()));
      callable
          .filter(member -> isShown(member.getModifiers()))
          .forEach(member -> types(member).forEach(name -> check(type, name, shown)));
      for (Field field : type.getDeclaredFields()) {
        if (isShown(field.getModifiers())) {
          check(type, field.getGenericType().getTypeName(), shown);
        }
      }
    }
    assertThat(shown).isEmpty();
  }

  @Test
  void noRecordPrintsTheAddressOfAnArray() throws Exception {
    Set<Class<?>> types = new HashSet<>();
    publicTypes().forEach(type -> addReachable(type, types));
    AdminAction.all().forEach(action -> addReachable(action.request(), types));
    List<Class<?>> withArrays = types.stream().filter(PublicApiTest::isRecordWithArray).toList();

    assertThat(withArrays).contains(KeyValue.class, RevertPreview.RevertedKey.class);
    for (Class<?> type : withArrays) {
      // The method that the compiler generates is final.
      assertThat(Modifier.isFinal(type.getMethod("toString").getModifiers()))
          .as("%s has the generated toString", type)
          .isFalse();
    }
  }

  private static boolean isRecordWithArray(Class<?> type) {
    return type.isRecord()
        && Stream.of(type.getRecordComponents())
            .anyMatch(component -> component.getGenericType().getTypeName().contains("[]"));
  }

  private static void addReachable(Type type, Set<Class<?>> found) {
    List<Type> next = new ArrayList<>();
    if (type instanceof ParameterizedType generic) {
      next.addAll(List.of(generic.getActualTypeArguments()));
    } else if (type instanceof Class<?> plain
        && plain.getName().startsWith("io.quorate.")
        && found.add(plain)) {
      next.addAll(List.of(plain.getGenericInterfaces()));
      if (plain.isSealed()) {
        next.addAll(List.of(plain.getPermittedSubclasses()));
      }
      for (Method method : plain.getMethods()) {
        next.add(method.getGenericReturnType());
        if (plain.getName().startsWith("io.quorate.client.")) {
          next.addAll(List.of(method.getGenericParameterTypes()));
        }
      }
    }
    next.forEach(other -> addReachable(other, found));
  }

  private static void check(Class<?> type, String name, List<String> shown) {
    if (HIDDEN.stream().anyMatch(name::contains)) {
      shown.add(type.getName() + " shows " + name);
    }
  }

  private static Stream<String> types(Executable member) {
    Type result =
        member instanceof Method method
            ? method.getGenericReturnType()
            : ((Constructor<?>) member).getDeclaringClass();
    return Stream.concat(Stream.of(result), Stream.of(member.getGenericParameterTypes()))
        .map(Type::getTypeName);
  }

  private static boolean isShown(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static List<Class<?>> publicTypes() throws IOException, ClassNotFoundException {
    Path classes =
        Path.of(QuorateClient.class.getProtectionDomain().getCodeSource().getLocation().getPath());
    List<Class<?>> types = new ArrayList<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".class")).toList()) {
        String name = classes.relativize(file).toString().replace('/', '.');
        if (!name.endsWith("-info.class")) {
          Class<?> type =
              Class.forName(
                  name.substring(0, name.length() - ".class".length()),
                  false,
                  QuorateClient.class.getClassLoader());
          if (isShown(type.getModifiers())) {
            types.add(type);
          }
        }
      }
    }
    assertThat(types).hasSizeGreaterThan(20);
    return types;
  }
}
