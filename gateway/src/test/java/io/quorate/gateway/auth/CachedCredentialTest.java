package io.quorate.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.auth.CachedCredential.AgeFrom;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.access.Principal;
import io.quorate.model.access.TokenVerifier;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What API keys, sliding sessions and the users of certificates rely on. */
final class CachedCredentialTest {
  private static final TestKeys KEYS = TestKeys.generate("key");

  private final TestKeys.Catalogs catalogs =
      new TestKeys.Catalogs(TestKeys.catalog(KEYS.record(1)));
  private final TokenVerifier verifier = new TokenVerifier(catalogs::current, () -> 0, check -> {});

  private Promise<String> catalogsRole = Promise.promise();
  private long nowMs = 1_000;
  private int reads;
  private int builds;

  /** A credential whose record is its role. An empty role has no principal. */
  private final class Copy extends CachedCredential<String> {
    Copy(AgeFrom ageFrom) {
      super("reader", nowMs, ageFrom, () -> nowMs, catalogs::current);
    }

    Future<?> refresh() {
      return read(() -> {
        reads++;
        catalogsRole = Promise.promise();
        return catalogsRole.future().onSuccess(this::update);
      });
    }

    @Override
    protected Optional<Principal> principalIn(CatalogView view) {
      builds++;
      return Optional.of(value())
          .filter(role -> !role.isEmpty())
          .map(role -> verifier.principal(7, "acme", "ada", List.of(role)));
    }

    String role() {
      return principal().map(caller -> String.join(",", caller.roleNames())).orElse("none");
    }
  }

  @Test
  void callersShareOneRead() {
    Copy copy = new Copy(AgeFrom.END);
    List<Future<?>> waiting = List.of(copy.refresh(), copy.refresh());
    assertThat(waiting).noneMatch(Future::isComplete);
    assertThat(copy.isReading()).isTrue();
    assertThat(copy.role()).isEqualTo("reader");

    catalogsRole.complete("writer");

    assertThat(waiting).allMatch(Future::succeeded);
    assertThat(reads).isOne();
    assertThat(copy.role()).isEqualTo("writer");
  }

  @Test
  void aFailedReadKeepsTheCopyUntilOneSucceeds() {
    Copy copy = new Copy(AgeFrom.END);
    Future<?> failed = copy.refresh();
    catalogsRole.fail("no leader");
    assertThat(failed.cause()).hasMessage("no leader");
    assertThat(copy.role()).isEqualTo("reader");

    var _ = copy.refresh();
    assertThat(copy.hasFailed()).isTrue();
    catalogsRole.complete("");

    assertThat(copy.hasFailed()).isFalse();
    assertThat(copy.role()).isEqualTo("none");
  }

  @ParameterizedTest
  @CsvSource({"START, 20, 23", "END, 320, 3"})
  void theAgeCountsFromTheLastAttempt(AgeFrom ageFrom, long inFlightMs, long afterwardsMs) {
    Copy copy = new Copy(ageFrom);
    nowMs += 300;
    var _ = copy.refresh();
    nowMs += 20;
    assertThat(copy.ageMs()).isEqualTo(inFlightMs);

    catalogsRole.fail("no leader");
    nowMs += 3;

    assertThat(copy.ageMs()).isEqualTo(afterwardsMs);
  }

  @Test
  void aClockThatGoesBackAgesTheCopy() {
    Copy copy = new Copy(AgeFrom.END);
    nowMs -= 500;

    assertThat(copy.ageMs()).isEqualTo(500);
  }

  @Test
  void thePrincipalIsBuiltOnceForEachCatalog() {
    Copy copy = new Copy(AgeFrom.END);
    assertThat(copy.principal()).isSameAs(copy.principal());
    assertThat(builds).isOne();

    catalogs.view = catalogs.view.toBuilder().setRevision(99).build();

    assertThat(copy.role()).isEqualTo("reader");
    assertThat(builds).isEqualTo(2);
  }
}
