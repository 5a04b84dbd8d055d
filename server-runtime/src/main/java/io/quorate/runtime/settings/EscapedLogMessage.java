package io.quorate.runtime.settings;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import io.quorate.proto.bytes.ControlCharacters;
import org.jspecify.annotations.Nullable;

/**
 * Logback's converter for the end of a log line: the message, and then any stack trace. Messages
 * can quote a client, so their control characters are escaped, and can't add a line. Thread-safe.
 */
public final class EscapedLogMessage extends ThrowableProxyConverter {
  @Override
  public String convert(ILoggingEvent event) {
    return ControlCharacters.escape(String.valueOf(event.getFormattedMessage()))
        + "\n"
        + escapeMessages(super.convert(event), event.getThrowableProxy());
  }

  private static String escapeMessages(String trace, @Nullable IThrowableProxy error) {
    if (error == null) {
      return trace;
    }
    String message = ": " + error.getMessage();
    String escaped =
        escapeMessages(trace.replace(message, ControlCharacters.escape(message)), error.getCause());
    for (IThrowableProxy suppressed : error.getSuppressed()) {
      escaped = escapeMessages(escaped, suppressed);
    }
    return escaped;
  }
}
