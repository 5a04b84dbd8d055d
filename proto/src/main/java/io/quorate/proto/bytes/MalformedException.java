package io.quorate.proto.bytes;

/** Thrown when bytes are not in the format that the reader expects. */
public final class MalformedException extends RuntimeException {
  public MalformedException(String message) {
    super(message);
  }
}
