package io.quorate.cli.etcd.migrate;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.quorate.cli.CliException;
import io.quorate.etcd.v3.AuthenticateRequest;
import io.quorate.etcd.v3.AuthenticateResponse;
import io.quorate.etcd.v3.EmptyRequest;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.ResponseHeader;
import io.quorate.etcd.v3.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client of the old etcd. It signs in, and retries at the next member, so all its calls
 * must be repeatable. Not thread-safe.
 */
final class Source implements AutoCloseable {
  /** The first key, and as the end of a range, "no end". */
  static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  static final Duration SILENCE = Duration.ofSeconds(15);

  private static final long MAX_PAUSE_MS = 1_000;

  /** A user of etcd. */
  record Login(String name, String password) {
    @Override
    public String toString() {
      return name;
    }
  }

  private final SourceLink link;
  private final @Nullable Login login;
  private final Duration retryFor;
  private String token = "";
  private long clusterId;

  Source(SourceLink link, @Nullable Login login, Duration retryFor) {
    this.link = link;
    this.login = login;
    this.retryFor = retryFor;
  }

  /** Reads the current revision linearizably, and checks that all endpoints are of one cluster. */
  ResponseHeader header() {
    ResponseHeader header = range(RangeRequest.newBuilder().setKey(ZERO)).getHeader();
    if (clusterId != 0 && clusterId != header.getClusterId()) {
      throw CliException.conflict(
          link.endpoint() + " belongs to another cluster than before; name only etcd's members");
    }
    clusterId = header.getClusterId();
    return header;
  }

  long revision() {
    return header().getRevision();
  }

  /** The commit index of Raft, which begins again when etcd is restored from a snapshot. */
  long raftIndex() {
    return retried(() -> {
      // The read makes this member catch up first.
      var _ =
          once("KV/Range", RangeRequest.newBuilder().setKey(ZERO).build(), RangeResponse.parser());
      return once("Maintenance/Status", EmptyRequest.getDefaultInstance(), StatusResponse.parser())
          .getRaftIndex();
    });
  }

  RangeResponse range(RangeRequest.Builder request) {
    return call("KV/Range", request.build(), RangeResponse.parser());
  }

  <R> R call(String method, Message request, Parser<R> parser) {
    return retried(() -> once(method, request, parser));
  }

  /** Makes a change, which counts as made if etcd rejects it with the given text. */
  void change(String method, Message.Builder request, String alreadyMade) {
    try {
      var _ = call(method, request.build(), HeaderResponse.parser());
    } catch (SourceException e) {
      if (!e.says(alreadyMade)) {
        throw e;
      }
    }
  }

  void change(String method, Message.Builder request) {
    var _ = call(method, request.build(), HeaderResponse.parser());
  }

  /** Makes a call as another user. */
  void callAs(String otherToken, String method, Message request) {
    var _ =
        retried(
            () -> await(link.start(method, request, otherToken, false), HeaderResponse.parser()));
  }

  /** Makes calls concurrently, and returns their responses in order. */
  <R> List<R> callAll(String method, List<? extends Message> requests, Parser<R> parser) {
    return retried(() -> {
      String signedIn = token();
      List<SourceCall> calls = new ArrayList<>();
      requests.forEach(request -> calls.add(link.start(method, request, signedIn, false)));
      try {
        return calls.stream().map(call -> await(call, parser)).toList();
      } catch (SourceException e) {
        calls.forEach(SourceCall::close);
        throw e;
      }
    });
  }

  /** Opens a stream. Use it within {@link #retried}. */
  SourceCall stream(String method, Message request) {
    return link.start(method, request, token(), true);
  }

  /** Returns a token, or an empty string if etcd's authentication is off. */
  String authenticate(Login user) {
    var request =
        AuthenticateRequest.newBuilder().setName(user.name()).setPassword(user.password());
    try {
      return await(
              link.start("Auth/Authenticate", request.build(), "", false),
              AuthenticateResponse.parser())
          .getToken();
    } catch (SourceException e) {
      if (e.says("authentication is not enabled")) {
        return "";
      }
      throw e;
    }
  }

  private String token() {
    if (token.isEmpty() && login != null) {
      token = authenticate(login);
    }
    return token;
  }

  private <R> R once(String method, Message request, Parser<R> parser) {
    return await(link.start(method, request, token(), false), parser);
  }

  private static <R> R await(SourceCall call, Parser<R> parser) {
    try {
      R response = call.poll(parser, SILENCE);
      if (response == null) {
        throw SourceException.unavailable("no response in " + SILENCE.toSeconds() + " s");
      }
      return response;
    } catch (SourceException e) {
      call.close();
      throw e;
    }
  }

  /** Repeats an attempt after transient failures, until the time for retries has passed. */
  <R extends @Nullable Object> R retried(Supplier<R> attempt) {
    long deadlineNanos = System.nanoTime() + retryFor.toNanos();
    boolean hasNewToken = false;
    for (long pauseMs = 20; ; pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs)) {
      try {
        return attempt.get();
      } catch (SourceException e) {
        boolean isLate = System.nanoTime() - deadlineNanos > 0;
        if (!e.isTransient() || (isLate && (hasNewToken || !e.needsNewToken()))) {
          throw e;
        }
        if (e.needsNewToken()) {
          token = "";
          hasNewToken = true;
        } else {
          link.reconnect();
        }
      }
      try {
        Thread.sleep(pauseMs);
      } catch (InterruptedException e) {
        throw SourceCall.interrupted(e);
      }
    }
  }

  @Override
  public void close() {
    link.close();
  }
}
