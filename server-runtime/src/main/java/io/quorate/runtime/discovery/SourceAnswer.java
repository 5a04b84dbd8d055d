package io.quorate.runtime.discovery;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;

/**
 * The result of a source's last lookup.
 *
 * @param addresses sorted; after a failure, those that it has found, or else the last ones
 */
public record SourceAnswer(NodeSource source, List<HostPort> addresses, Optional<String> failure) {
  /** A longer answer is a failure: it is that of another service. */
  public static final int MAX_ADDRESSES = 1_024;

  static SourceAnswer initial(NodeSource source) {
    return new SourceAnswer(source, source.fixed().stream().toList(), Optional.empty());
  }

  /** Looks the source up again. The future never fails. */
  Future<SourceAnswer> next(Vertx vertx) {
    return Future.succeededFuture(vertx)
        .compose(source::lookUp)
        .map(this::found)
        .otherwise(error ->
            (error instanceof DoubtfulAnswer some ? found(some.addresses()) : this)
                .failed(reason(error)));
  }

  private SourceAnswer found(List<HostPort> found) {
    return found.size() > MAX_ADDRESSES
        ? failed("it has more than " + MAX_ADDRESSES + " addresses")
        : new SourceAnswer(
            source,
            found.stream().distinct().sorted(Comparator.comparing(HostPort::toString)).toList(),
            Optional.empty());
  }

  private SourceAnswer failed(String reason) {
    return new SourceAnswer(source, addresses, Optional.of(reason));
  }

  /** An error as one line. That of a TLS handshake has its reason in its cause. */
  static String reason(Throwable error) {
    Throwable telling =
        error instanceof SSLException ? Objects.requireNonNullElse(error.getCause(), error) : error;
    String text = Objects.toString(telling.getMessage(), telling.toString());
    // The operating system's message has numbers that mean nothing to an operator.
    return text.replaceFirst(".*(?=Connection refused)", "").replaceAll("\\p{Cntrl}+", " ").strip();
  }

  /** Present if the lookup has failed or has found nothing. */
  public Optional<String> problem() {
    return failure
        .map(why -> "the lookup of " + source + " failed: " + why)
        .or(() ->
            addresses.isEmpty() ? Optional.of(source + " has no addresses") : Optional.empty());
  }
}
