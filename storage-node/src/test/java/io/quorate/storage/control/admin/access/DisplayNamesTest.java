package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.SessionRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DisplayNamesTest {
  private final SignOnFixture cluster = new SignOnFixture();

  @BeforeEach
  void upgrade() {
    setLevel(FormatLevel.LONG_RUNNING);
    cluster.displayName = "ada";
  }

  private void setLevel(FormatLevel level) {
    cluster.catalog.put(
        CatalogKeys.CLUSTER,
        new CatalogTransaction(cluster.catalog, cluster.nowMs)
            .cluster().toBuilder().setFormatLevel(level.number()).build());
  }

  private String name(String tenant, String user) {
    return DisplayNames.named(
            Actor.newBuilder().setTenant(tenant).setSubject(user).build(), cluster.catalog)
        .getDisplayName();
  }

  @Test
  void auditLinesKeepTheNameOfTheirTime() {
    cluster.signOn("shop", "corp:1", "shop");
    cluster.in("shop", "corp:1", SignOnFixture.creation("job", "reader"));
    cluster.displayName = "";
    cluster.signOn("shop", "corp:1", "shop");
    cluster.in("shop", "corp:1", SignOnFixture.deletion("job"));
    assertThat(cluster.catalog.audit())
        .extracting(line -> line.getActor().getDisplayName())
        .endsWith("ada", "ada", "", "");
  }

  @Test
  void onlyTenantsThatTheUserEntersLearnTheName() {
    SessionRecord session = cluster.signOn("shop", "corp:1", "shop", "search");
    assertThat(name("search", "corp:1")).isEmpty();
    cluster.switchTo("search", session);
    assertThat(name("search", "corp:1")).isEqualTo("ada");
  }

  @Test
  void aBlockGoesByTheIdAndKeepsTheName() {
    SessionRecord session = cluster.signOn("shop", "corp:1", "shop");
    cluster.setDisabled("shop", "corp:ada", true);
    assertThat(cluster.accepts(session)).isTrue();
    cluster.setDisabled("shop", "corp:1", true);
    assertThat(cluster.accepts(session)).isFalse();
    assertThat(name("shop", "corp:1")).isEqualTo("ada");
  }

  @Test
  void aFullBucketEvictsTheOldestSignIn() {
    List<String> users =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "corp:" + i)
            .filter(user ->
                CatalogKeys.displayNames(2, user).equals(CatalogKeys.displayNames(2, "corp:0")))
            .limit(DisplayNames.BUCKET_SIZE + 1)
            .toList();
    for (String user : users) {
      cluster.signOn("shop", user, "shop");
      cluster.signOn("shop", users.get(0), "shop");
    }
    assertThat(users)
        .filteredOn(user -> name("shop", user).isEmpty())
        .containsExactly(users.get(1));
  }

  @Test
  void belowItsLevelOnlyTheSessionHasTheName() {
    setLevel(FormatLevel.ACCESS_CONTROL);
    assertThat(cluster.signOn("shop", "corp:1", "shop").getExternal().getDisplayName())
        .isEqualTo("ada");
    assertThat(name("shop", "corp:1")).isEmpty();
  }
}
