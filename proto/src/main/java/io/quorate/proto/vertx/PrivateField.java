package io.quorate.proto.vertx;

import java.lang.reflect.Field;

/** A private field of a class of Vert.x. */
final class PrivateField {
  private final Field field;

  PrivateField(String type, String name) {
    try {
      field = Class.forName(type).getDeclaredField(name);
      field.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Vert.x has no field " + name + " in " + type, e);
    }
  }

  /** For a rare use, since it looks the field up each time. */
  static Object read(String type, String name, Object owner) {
    return new PrivateField(type, name).of(owner);
  }

  Object of(Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field + " can't be read", e);
    }
  }

  void set(Object owner, Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field + " can't be set", e);
    }
  }
}
