package io.quorate.gateway.kv;

import io.quorate.proto.bytes.PercentEncoder;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Modification;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The time and the author of a key's last change, as headers of a response. */
final class ModificationHeaders {
  private static final CharSequence AT = HttpHeaders.createOptimized("Quorate-Modified-At");
  private static final CharSequence BY = HttpHeaders.createOptimized("Quorate-Modified-By");
  private static final CharSequence API_KEY =
      HttpHeaders.createOptimized("Quorate-Modified-By-Api-Key");
  private static final CharSequence JOB = HttpHeaders.createOptimized("Quorate-Modified-By-Job");

  private ModificationHeaders() {}

  static void set(MultiMap headers, @Nullable Modification modified) {
    if (modified == null) {
      return;
    }
    headers.set(AT, Timestamps.of(modified.timeMs()));
    Author author = modified.author();
    if (author == null) {
      return;
    }
    headers.set(BY, PercentEncoder.visible(author.user().getBytes(StandardCharsets.UTF_8)));
    if (!author.apiKeyId().isEmpty()) {
      headers.set(API_KEY, author.apiKeyId());
    }
    if (author.jobId() != 0) {
      headers.set(JOB, Long.toString(author.jobId()));
    }
  }
}
