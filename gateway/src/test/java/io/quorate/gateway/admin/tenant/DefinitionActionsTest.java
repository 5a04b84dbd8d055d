package io.quorate.gateway.admin.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.TenantDefinition.User;
import io.quorate.gateway.http.RequestReader;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.TenantState;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.proto.admin.ApiJson;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The member {@code disabled}, and the requests for a leader that enables users by default. */
class DefinitionActionsTest {
  private static final TenantState READ =
      TenantState.newBuilder()
          .addUsers(user("leaked").setDisabled(true))
          .addUsers(user("back").setDisabled(true))
          .addUsers(user("ann"))
          .build();

  private static UserRecord.Builder user(String name) {
    return UserRecord.newBuilder().setUsername(name);
  }

  private static CatalogChange.Builder change(String ifMatch) {
    CatalogChange.Builder change = CatalogChange.newBuilder().setIfMatch(ifMatch);
    change
        .getApplyTenantBuilder()
        .addUsers(user("leaked"))
        .addUsers(user("back"))
        .addUsers(user("ann"))
        .addEnabledUsers("back");
    return change;
  }

  @Test
  void onlyAnExplicitFalseIsSentAndRead() {
    User released = new User("a", List.of(), false, false);
    assertThat(ApiJson.encode(released).toStringUtf8()).isEqualTo("{\"name\":\"a\",\"roles\":[]}");
    assertThat(ApiJson.encode(released.withDisabled(false)).toStringUtf8())
        .contains("\"disabled\":false");
    for (User user : List.of(released, released.withDisabled(false), released.withDisabled(true))) {
      assertThat(RequestReader.read(User.class, ApiJson.encode(user).toByteArray()))
          .isEqualTo(user);
    }
  }

  @Test
  void anOlderLeaderGetsTheDisabledUsersAndTheTagOfTheirState() {
    CatalogChange.Builder sent = DefinitionActions.keepingDisabled(change(""), Optional.of(READ));

    assertThat(sent.getApplyTenant().getUsersList())
        .extracting(UserRecord::getDisabled)
        .containsExactly(true, false, false);
    assertThat(sent.getIfMatch()).isEqualTo(DefinitionTags.of(READ));
  }

  @Test
  void aCallersTagOfAnotherStateMatchesNeitherState() {
    Optional<TenantState> other = Optional.of(TenantState.getDefaultInstance());

    String tags =
        DefinitionActions.keepingDisabled(change(DefinitionTags.of(other.get())), Optional.of(READ))
            .getIfMatch();

    assertThat(DefinitionTags.matches(tags, Optional.of(READ))).isFalse();
    assertThat(DefinitionTags.matches(tags, other)).isFalse();
  }

  @Test
  void aTenantThatWasAbsentMustStillBeAbsent() {
    assertThat(DefinitionActions.keepingDisabled(change(""), Optional.empty()).getIfAbsent())
        .isTrue();
  }
}
