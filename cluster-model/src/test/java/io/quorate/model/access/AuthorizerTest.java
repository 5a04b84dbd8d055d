package io.quorate.model.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.TokenBasis;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.queue.QueueName;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class AuthorizerTest {
  private static final CustomRoles ROLES =
      new CustomRoles(
          List.of(
              role(2, "reads-a", grant("a/", true, false)),
              role(2, "drops-b", grant("b/", false, true)),
              role(2, "deploys", grant("locks/{deploy}/", true, true)),
              role(3, "reads-b", grant("b/", true, false))));

  private final Principal both = caller("reads-a", "drops-b");

  @Test
  void rolesAddUp() {
    may(() -> Authorizer.requireRead(both, key("a/1")));
    may(() -> Authorizer.requireWrite(both, key("b/1")));
    mayNot(() -> Authorizer.requireWrite(both, key("a/1")));
    mayNot(() -> Authorizer.requireRead(both, key("b/1")));
    mayNot(() -> Authorizer.requireRead(both, key("a")));
  }

  @Test
  void aRoleOfAnotherTenantOrOfNobodyGrantsNothing() {
    mayNot(() -> Authorizer.requireRead(caller("reads-b"), key("b/1")));
    mayNot(() -> Authorizer.requireRead(caller("gone"), key("a/1")));
    assertThat(caller("gone").has(Permission.DATA_USE)).isFalse();
  }

  @Test
  void aRangeIsGrantedWholeOrNotAtAll() {
    may(() -> Authorizer.requireRead(both, key("a/1"), key("a/2")));
    mayNot(() -> Authorizer.requireRead(both, key("a/1"), key("b")));
    mayNot(() -> Authorizer.requireRead(both, key(""), key("")));
    mayNot(() -> Authorizer.requireWrite(both, key("b/"), key("")));
  }

  @Test
  void eachPartOfATransactionCounts() {
    Compare ofA = Compare.existence(key("a/1"), Compare.Relation.EQUAL, true);
    TxnStep append = new TxnStep.Append(key("b/1"), key("x"));
    may(() -> Authorizer.require(both, new Txn(List.of(ofA), List.of(append), List.of())));
    for (TxnStep refused :
        List.of(
            new TxnStep.Get(key("b/1"), true),
            new TxnStep.Put(key("a/1"), key("x")),
            new TxnStep.Delete(key("a/1")),
            new TxnStep.Increment(key("b/1"), 1), // would tell the value
            TxnStep.DeleteRange.ofPrefix(key("b")))) {
      mayNot(() -> Authorizer.require(both, new Txn(List.of(), List.of(append), List.of(refused))));
    }
    Compare ofB = Compare.existence(key("b/1"), Compare.Relation.EQUAL, true);
    mayNot(() -> Authorizer.require(both, new Txn(List.of(ofB), List.of(), List.of())));
  }

  @Test
  void aDenialNamesTheRightAndTheKeys() {
    assertThatThrownBy(() -> Authorizer.requireCompaction(both)).hasMessageContaining("role owner");
    assertThatThrownBy(() -> Authorizer.requireRead(both, key("b/1")))
        .hasMessageEndingWith("read the key 'b/1'");
    assertThatThrownBy(() -> Authorizer.requireRead(both, key("b/"), key("b0")))
        .hasMessageEndingWith("read all keys with the prefix 'b/'");
    assertThatThrownBy(() -> Authorizer.requireWrite(both, key("a"), key("c")))
        .hasMessageEndingWith("write all keys from 'a' to before 'c'");
    Txn txn = new Txn(List.of(), List.of(new TxnStep.Delete(key("a/\n"))), List.of());
    assertThatThrownBy(() -> Authorizer.require(both, txn))
        .hasMessageEndingWith("write the key 'a/%0A'");
    QueueName web = new QueueName(QueueName.Kind.ELECTION, key("web"));
    assertThatThrownBy(() -> Authorizer.requireTurn(both, web))
        .hasMessageContainingAll(
            "read and write",
            "'elections/{web}/'",
            "quorate role update ROLE --add --election 'web'");
    assertThatThrownBy(() -> Authorizer.require(caller("reads-a"), Permission.DATA_WRITE))
        .hasMessageContaining("no right to write keys");
    assertThatThrownBy(() -> Authorizer.requireRead(both, new byte[4_096]))
        .message()
        .hasSizeLessThan(1_000);
  }

  @Test
  void aLockIsItsKeys() {
    QueueName deploy = new QueueName(QueueName.Kind.LOCK, key("deploy"));
    QueueName other = new QueueName(QueueName.Kind.LOCK, key("deploy2"));
    QueueName election = new QueueName(QueueName.Kind.ELECTION, key("deploy"));

    may(() -> Authorizer.requireTurn(caller("deploys"), deploy));
    mayNot(() -> Authorizer.requireTurn(caller("deploys"), other));
    mayNot(() -> Authorizer.requireRead(caller("deploys"), election));
  }

  @Test
  void aLeaseIsForWhoMayWriteAllItsKeys() {
    may(() -> Authorizer.requireLease(both, List.of(), false));
    may(() -> Authorizer.requireLease(both, List.of(key("b/1"), key("b/2")), false));
    mayNot(() -> Authorizer.requireLease(both, List.of(key("b/1")), true));
    mayNot(() -> Authorizer.requireLease(both, List.of(key("b/1"), key("a/1")), false));
    mayNot(() -> Authorizer.requireAllLeases(both));
  }

  @Test
  void builtInRolesAreForAllKeysAndStaffHasNone() {
    Principal reader = holder(Role.READER, 2, "t");
    Principal staff = holder(Role.ADMIN, 1, "system");

    assertThat(reader.data().read().isAll()).isTrue();
    assertThat(reader.data().write().isEmpty()).isTrue();
    assertThat(staff.data()).isEqualTo(DataRights.NONE);
  }

  private static Principal caller(String... roles) {
    return TokenClaims.read(
            Map.of(
                "sub",
                "u",
                "tenant",
                "t",
                "tenant_id",
                2,
                "roles",
                List.of(roles),
                "sid",
                "s",
                "gen",
                1,
                "iss",
                "quorate:c",
                "aud",
                "quorate",
                "iat",
                1,
                "exp",
                9),
            "k",
            "c",
            ROLES,
            5)
        .orElseThrow();
  }

  private static RoleRecord role(int tenantId, String name, GrantRecord grant) {
    return RoleRecord.newBuilder().setTenantId(tenantId).setName(name).addGrants(grant).build();
  }

  private static GrantRecord grant(String prefix, boolean read, boolean write) {
    return GrantRecord.newBuilder()
        .setStart(ByteString.copyFromUtf8(prefix))
        .setEnd(ByteString.copyFrom(KeyPrefix.end(key(prefix))))
        .setRead(read)
        .setWrite(write)
        .build();
  }

  private static void may(ThrowingCallable asked) {
    assertThatCode(asked).doesNotThrowAnyException();
  }

  private static void mayNot(ThrowingCallable asked) {
    assertThatThrownBy(asked)
        .isInstanceOfSatisfying(
            QuorateException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.PERMISSION_DENIED));
  }

  private static byte[] key(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static Principal holder(Role role, int tenantId, String tenant) {
    DataRights data = DataRights.of(Set.of(role), List.of());
    return new Principal(
        "u",
        tenantId,
        tenant,
        Set.of(role),
        Set.of(),
        data,
        1,
        "k",
        "s",
        1,
        TokenBasis.getDefaultInstance());
  }
}
