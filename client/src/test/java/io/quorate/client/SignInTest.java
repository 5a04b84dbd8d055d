package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SignInTest {
  private static final String FRESH =
      "{\"access_token\":\"fresh\",\"token_type\":\"Bearer\",\"expires_in\":900,"
          + "\"refresh_token\":\"next\",\"refresh_expires_in\":43200}";

  private ScriptedServer server;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aLoginIsKept() {
    server.then(200, FRESH);
    TokenStore store = TokenStore.inMemory();
    QuorateClient client = server.client().tokens(store).build();
    client.auth().login("default", "admin", "secret");
    assertThat(store.load().orElseThrow().accessToken()).isEqualTo("fresh");
    assertThat(server.requests().get(0).authorization()).isNull();
    assertThat(server.requests().get(0).body())
        .isEqualTo("{\"tenant\":\"default\",\"username\":\"admin\",\"password\":\"secret\"}");
  }

  @Test
  void aTokenThatEndsSoonIsRenewedFirst() {
    server.then(200, FRESH).then(200, "v");
    QuorateClient client =
        server
            .client()
            .tokens(TokenStore.of(new Tokens("old", "refresh", Instant.now().plusSeconds(5))))
            .build();
    assertThat(client.kv().get("k")).isPresent();
    assertThat(server.requests().get(0).body()).contains("\"refresh_token\":\"refresh\"");
    assertThat(server.requests().get(1).authorization()).isEqualTo("Bearer fresh");
  }

  @Test
  void aShortLivedTokenIsNotRenewedForEachRequest() {
    server.then(200, FRESH.replace("900", "19")).then(200, "v").then(200, "v");
    TokenStore expired = TokenStore.of(new Tokens("old", "refresh", Instant.now()));
    QuorateClient client = server.client().tokens(expired).build();
    assertThat(client.kv().get("k")).isPresent();
    assertThat(client.kv().get("k")).isPresent();
    assertThat(server.requests()).hasSize(3);
  }

  @Test
  void aRenewedTokenIsRenewedAgainWhenItHasExpired() {
    TokenSupplier supplier =
        new TokenSupplier(
            TokenStore.of(new Tokens("t", "refresh", Instant.EPOCH)),
            stale -> new Tokens(stale.accessToken() + "+", "refresh", Instant.EPOCH));
    assertThat(supplier.current().join().accessToken()).isEqualTo("t+");
    assertThat(supplier.current().join().accessToken()).isEqualTo("t++");
  }

  /** Else the renewal's own response may find no free thread: they would all wait for it. */
  @Test
  void tokensCanBeLoadedWhileTheyAreRenewed() {
    Tokens old = new Tokens("old", "refresh", Instant.now());
    Tokens fresh = Tokens.of("fresh");
    TokenStore store = TokenStore.of(old);
    Tokens renewed =
        store.renew(
            old,
            stale -> {
              assertThat(
                      CompletableFuture.supplyAsync(
                          store::load, Thread.ofPlatform().daemon()::start))
                  .succeedsWithin(Duration.ofMinutes(1))
                  .isEqualTo(Optional.of(old));
              return fresh;
            });
    assertThat(renewed).isEqualTo(fresh);
    assertThat(store.load()).contains(fresh);
  }

  @Test
  void aRefusedTokenIsRenewedOnceAndTheRequestRepeated() {
    server.thenProblem(401, "unauthenticated").then(200, FRESH).then(200, "", "ETag", "\"1\"");
    QuorateClient client = renewable();
    assertThat(client.kv().put("k", new byte[0]).modRevision()).isEqualTo(1);
    assertThat(server.requests()).hasSize(3);
  }

  @Test
  void aTokenThatStaysRefusedEndsTheCall() {
    server.thenProblem(401, "unauthenticated").then(200, FRESH).thenProblem(401, "unauthenticated");
    assertThat(RetryTest.failure(() -> renewable().kv().get("k")).code())
        .isEqualTo(ErrorCode.UNAUTHENTICATED);
    assertThat(server.requests()).hasSize(3);
  }

  @Test
  void anEndedSignInSaysSo() {
    server.thenProblem(401, "unauthenticated").thenProblem(401, "unauthenticated");
    assertThat(RetryTest.failure(() -> renewable().kv().get("k")))
        .hasMessageContaining("sign in again");
  }

  @Test
  void aFailedRefreshLeavesTheOutcomeOfALostWriteUnknown() {
    server.thenDrop().thenProblem(401, "unauthenticated").thenProblem(401, "unauthenticated");
    assertThat(RetryTest.failure(() -> renewable().kv().put("k", new byte[0])))
        .matches(error -> error.code() == ErrorCode.OUTCOME_UNKNOWN)
        .hasMessageContaining("sign in again");
  }

  @Test
  void aWriteThatWasNotSentDoesNotInheritTheOutcomeOfARefresh() {
    server.thenDrop();
    QuorateClient client =
        server
            .client()
            .tokens(TokenStore.of(new Tokens("old", "refresh", Instant.now())))
            .retries(new RetryPolicy(1, Duration.ofMillis(1), Duration.ofMillis(1)))
            .build();
    assertThat(RetryTest.failure(() -> client.kv().put("k", new byte[0])).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void aLogoutWhoseResponseWasLostSucceeds() {
    server.thenDrop().thenProblem(401, "unauthenticated").thenProblem(401, "unauthenticated");
    renewable().auth().logout();
    assertThat(server.requests()).hasSize(3);
  }

  @Test
  void anApiKeyIsShownAgainForTheNextToken() {
    String token = FRESH.replaceAll(",\"refresh_token.*", "}");
    server.then(200, token.replace("900", "1")).then(200, token).then(200, "v");
    QuorateClient client = server.client().tokens(TokenStore.inMemory()).build();
    client.auth().loginWithApiKey("qk_2k1_secret");
    assertThat(client.kv().get("k")).isPresent();
    for (int i = 0; i < 2; i++) {
      assertThat(server.requests().get(i).body())
          .contains("\"grant_type\":\"api_key\"", "\"api_key\":\"qk_2k1_secret\"");
    }
  }

  @Test
  void aLogoutEndsTheSessionAndForgetsItInAnyCase() {
    server.then(204, "").thenProblem(500, "internal");
    TokenStore store = TokenStore.of(new Tokens("t", "refresh", Instant.now().plusSeconds(500)));
    server.client().tokens(store).build().auth().logout();
    assertThat(server.requests().get(0).authorization()).isEqualTo("Bearer t");
    assertThat(store.load()).isEmpty();

    store.save(new Tokens("t", "refresh", Instant.now().plusSeconds(500)));
    QuorateClient client = server.client().tokens(store).build();
    assertThat(RetryTest.failure(() -> client.auth().logout()).code())
        .isEqualTo(ErrorCode.INTERNAL);
    assertThat(store.load()).isEmpty();
  }

  @Test
  void nothingIsSentWithoutASignIn() {
    QuorateClient client = server.client().tokens(TokenStore.inMemory()).build();
    assertThat(RetryTest.failure(() -> client.kv().get("k")).code())
        .isEqualTo(ErrorCode.UNAUTHENTICATED);
    assertThat(server.requests()).isEmpty();
  }

  private QuorateClient renewable() {
    return server
        .client()
        .tokens(TokenStore.of(new Tokens("old", "refresh", Instant.now().plusSeconds(500))))
        .build();
  }
}
