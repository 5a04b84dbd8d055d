package io.quorate.cli.machine;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.client.Tokens;
import io.quorate.internal.v1.MachineReply;
import io.quorate.internal.v1.MachineRequest;
import io.quorate.internal.v1.SharedConfiguration;
import io.quorate.internal.v1.SignedMachineRequest;
import io.quorate.model.certs.MachineAuthority;
import io.quorate.model.machine.MachineCipher;
import io.quorate.model.machine.MachineSignatures;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a machine's signed requests to whichever gateway replies. All requests can be repeated. Not
 * thread-safe.
 */
final class MachineClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_FOR = Duration.ofSeconds(20);
  private static final long PAUSE_MS = 1_000;

  /** The session that a join has started. */
  record CreatorSession(String username, Tokens tokens) {}

  private final HttpClient http;
  private final MachineState state;

  /** The one that has replied last is first. */
  private final List<String> gateways;

  private Optional<CreatorSession> session = Optional.empty();
  private long clockOffsetMs;

  MachineClient(ClusterTrust trust, MachineState state) {
    this.http = trust.newClient();
    this.state = state;
    this.gateways = new ArrayList<>(state.gateways());
  }

  static MachineClient of(MachineFiles files, MachineState state) throws IOException {
    return new MachineClient(ClusterTrust.of(files.authorities()), state);
  }

  static MachineRequest.Builder request(MachineRequest.Action action) {
    return MachineRequest.newBuilder().setAction(action);
  }

  MachineReply status() throws InterruptedException {
    return call(request(MachineRequest.Action.STATUS));
  }

  MachineReply call(MachineRequest.Builder request) throws InterruptedException {
    return call(request, null);
  }

  /** Sends a request that also proves that this machine has the authority's key. */
  MachineReply call(MachineRequest.Builder request, @Nullable MachineAuthority authority)
      throws InterruptedException {
    ByteString bytes =
        request
            .mergeMachine(
                state.machine().toRecord().setPublicKey(state.key().publicBytes()).build())
            .setTimeMs(System.currentTimeMillis())
            .setSealsShared(true)
            .build()
            .toByteString();
    SignedMachineRequest.Builder signed =
        SignedMachineRequest.newBuilder().setRequest(bytes).setSignature(state.key().sign(bytes));
    if (authority != null) {
      signed.setAuthoritySignature(MachineSignatures.sign(bytes, authority.signer().key()));
    }
    return sendToAny(
        ApiJson.encode(
                Map.of("message", Base64.getEncoder().encodeToString(signed.build().toByteArray())))
            .toByteArray());
  }

  private MachineReply sendToAny(byte[] body) throws InterruptedException {
    long deadline = System.nanoTime() + RETRY_FOR.toNanos();
    while (true) {
      List<String> failures =
          new ArrayList<>(List.of("no gateway of the cluster has accepted the request:"));
      boolean areAllForeign = true;
      for (int i = 0; i < gateways.size(); i++) {
        try {
          return send(gateways.get(0), body);
        } catch (IOException e) {
          areAllForeign &=
              Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                  .anyMatch(ClusterTrust.ForeignServerException.class::isInstance);
          failures.add(
              "  "
                  + gateways.get(0)
                  + ": "
                  + Objects.toString(e.getMessage(), "no connection can be opened"));
          Collections.rotate(gateways, -1);
        }
      }
      if (areAllForeign || System.nanoTime() - deadline > 0) {
        throw new CliException(
            areAllForeign ? ExitCode.NOT_ALLOWED : ExitCode.UNAVAILABLE, failures, null);
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    }
  }

  /** Throws an IOException if another attempt may succeed. */
  private MachineReply send(String gateway, byte[] body) throws IOException, InterruptedException {
    long sentMs = System.currentTimeMillis();
    HttpResponse<byte[]> response =
        http.send(
            HttpRequest.newBuilder(URI.create("https://" + gateway + "/v1/auth/machine"))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build(),
            HttpResponse.BodyHandlers.ofByteArray());
    long receivedMs = System.currentTimeMillis();
    JsonNode json = ApiJson.MAPPER.readTree(response.body());
    if (response.statusCode() != 200) {
      ErrorCode code = ErrorCode.named(json.path("code").asText()).orElse(ErrorCode.UNAVAILABLE);
      String detail = json.path("detail").asText("HTTP " + response.statusCode());
      if (code == ErrorCode.NOT_FOUND) {
        throw new IOException("it runs an earlier version; upgrade it");
      } else if (code.isTransient()) {
        throw new IOException(detail);
      }
      throw new CliException(ExitCode.of(code), detail);
    }
    MachineReply reply =
        MachineReply.parseFrom(Base64.getDecoder().decode(json.path("message").asText()));
    clockOffsetMs =
        Math.max(0, Math.max(sentMs - reply.getTimeMs(), reply.getTimeMs() - receivedMs));
    JsonNode tokens = json.path("session");
    if (tokens.isObject()) {
      session =
          Optional.of(
              new CreatorSession(
                  json.path("username").asText(),
                  new Tokens(
                      tokens.path("access_token").asText(),
                      tokens.path("refresh_token").asText(),
                      Instant.now().plusSeconds(tokens.path("expires_in").asLong()))));
    }
    return reply.hasSealedShared() ? opened(reply) : reply;
  }

  private MachineReply opened(MachineReply reply) throws IOException {
    byte[] shared = state.key().open(reply.getSealedShared(), MachineCipher.SHARED);
    return reply.toBuilder().setShared(SharedConfiguration.parseFrom(shared)).build();
  }

  /** The URL of the gateway that has replied last. */
  String url() {
    return "https://" + gateways.get(0);
  }

  Optional<CreatorSession> session() {
    return session;
  }

  /** By how much this machine's clock differed from the cluster's at the last reply, at least. */
  long clockOffsetMs() {
    return clockOffsetMs;
  }
}
