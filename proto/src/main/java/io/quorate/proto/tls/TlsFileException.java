package io.quorate.proto.tls;

/** TLS files are unreadable or invalid. The message says which and why. */
public final class TlsFileException extends RuntimeException {
  TlsFileException(String message) {
    super(message);
  }

  TlsFileException(String message, Throwable cause) {
    super(message, cause);
  }
}
