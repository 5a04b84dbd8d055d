package io.quorate.storage.control.admin.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.CreateApiKeyRequest;
import io.quorate.internal.v1.DeleteApiKeyRequest;
import io.quorate.internal.v1.DeleteUserRequest;
import io.quorate.internal.v1.IdentityChange;
import io.quorate.internal.v1.UpdateUserRequest;
import io.quorate.internal.v1.UseApiKeyRequest;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApiKeysTest {
  private final IdentityFixture acme = new IdentityFixture();

  @BeforeEach
  void thereIsARobot() {
    acme.user("robot", "writer");
  }

  private static IdentityChange.Builder create(String id, String user, String... roles) {
    return IdentityChange.newBuilder()
        .setCreateApiKey(
            CreateApiKeyRequest.newBuilder()
                .setKeyId(id)
                .setUsername(user)
                .setName("nightly")
                .setSecretHash(ByteString.copyFromUtf8("hash"))
                .setLifetimeMs(1_000)
                .addAllRoles(List.of(roles)));
  }

  private static IdentityChange.Builder delete(String id) {
    return IdentityChange.newBuilder()
        .setDeleteApiKey(DeleteApiKeyRequest.newBuilder().setKeyId(id));
  }

  private static IdentityChange.Builder use(String id) {
    return IdentityChange.newBuilder().setUseApiKey(UseApiKeyRequest.newBuilder().setKeyId(id));
  }

  @Test
  void atTheLimitANewKeyEvictsTheOneThatExpiredFirst() {
    IdentityChange.Builder lasting = create("lasting", "robot");
    lasting.getCreateApiKeyBuilder().clearLifetimeMs();
    acme.change(lasting);
    acme.change(create("oldest", "robot"));
    acme.nowMs++;
    for (int i = 2; i < ApiKeys.MAX_PER_TENANT; i++) {
      acme.change(create("k" + i, "robot"));
    }
    acme.refused(ErrorCode.CONFLICT, create("new", "robot"));
    acme.nowMs += 1_000;

    acme.change(create("new", "robot"));

    acme.refused(ErrorCode.NOT_FOUND, delete("oldest"));
    acme.change(delete("lasting"));
    acme.change(delete("k2"));
  }

  @Test
  void aKeyHasNoMoreRightsThanItsUser() {
    ApiKeyRecord key = acme.change(create("k1", "robot", "reader")).getApiKey();

    assertThat(key.getExpiresAtMs()).isEqualTo(acme.nowMs + 1_000);
    assertThat(key.getCreatedBy()).isEqualTo("acme/boss");
    assertThat(acme.lastLine()).isEqualTo("api_key.create api-key/k1 ok");
    acme.refused(ErrorCode.INVALID_ARGUMENT, create("k2", "robot", "owner"));
    acme.refused(ErrorCode.NOT_FOUND, create("k2", "nobody", "reader"));
    acme.refused(ErrorCode.CONFLICT, create("k1", "robot", "reader"));
  }

  @Test
  void itsUseIsNotedWithoutALine() {
    acme.change(create("k1", "robot"));
    int lines = acme.catalog.audit().size();
    acme.nowMs += 5;
    ApiKeyRecord used = acme.change(use("k1")).getApiKey();

    assertThat(used.getLastUsedAtMs()).isEqualTo(acme.nowMs);
    assertThat(used.getLastAddress()).isEqualTo(acme.address);
    assertThat(acme.catalog.audit()).hasSize(lines);
  }

  @Test
  void aRevokedKeyEndsItsTokens() {
    acme.change(create("k1", "robot"));
    acme.change(delete("k1"));

    assertThat(acme.isGood("k1", 1)).isFalse();
    acme.refused(ErrorCode.NOT_FOUND, delete("k1"));
    acme.refused(ErrorCode.NOT_FOUND, use("k1"));
  }

  @Test
  void whatHappensToTheUserHappensToTheKeys() {
    acme.change(create("k1", "robot"));
    acme.change(
        IdentityChange.newBuilder()
            .setUpdateUser(UpdateUserRequest.newBuilder().setUsername("robot").setDisabled(true)));
    assertThat(acme.isGood("k1", 1)).isFalse();
    assertThat(acme.change(use("k1")).getApiKey().getGeneration()).isEqualTo(2);
    assertThat(acme.isGood("k1", 2)).isTrue();

    acme.change(
        IdentityChange.newBuilder()
            .setDeleteUser(DeleteUserRequest.newBuilder().setUsername("robot")));
    assertThat(acme.isGood("k1", 2)).isFalse();
    acme.refused(ErrorCode.NOT_FOUND, use("k1"));
  }
}
