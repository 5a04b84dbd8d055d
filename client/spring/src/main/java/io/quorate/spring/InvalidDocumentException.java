package io.quorate.spring;

/**
 * A value is not a valid document. It has no cause, because a parser's message quotes the value.
 */
final class InvalidDocumentException extends RuntimeException {
  InvalidDocumentException(String key, String reason) {
    super("invalid configuration in the key " + key + ": " + reason);
  }
}
