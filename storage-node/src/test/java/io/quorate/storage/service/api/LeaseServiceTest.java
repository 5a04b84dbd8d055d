package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.storage.node.Tokens;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.LeaseGrantRequest;
import io.quorate.v1.LeaseGrantResponse;
import io.quorate.v1.LeaseKeepAliveRequest;
import io.quorate.v1.LeaseKeepAliveResponse;
import io.quorate.v1.LeaseRevokeRequest;
import io.quorate.v1.LeaseTimeToLiveRequest;
import io.quorate.v1.LeaseTimeToLiveResponse;
import io.quorate.v1.PutRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** {@code quorate.v1.Lease}, and keys that expire, called directly at a storage node. */
class LeaseServiceTest extends SingleNodeTest {
  private static final ByteString LOCK = ByteString.copyFromUtf8("{lock}");

  private LeaseGrantResponse grant(long ttlMs) {
    return call(
        PublicMethods.LEASE_GRANT,
        LeaseGrantRequest.newBuilder().setTtlMs(ttlMs).setScope(LOCK).build());
  }

  private LeaseKeepAliveResponse keepAlive(long id) {
    return call(
        PublicMethods.LEASE_KEEP_ALIVE, LeaseKeepAliveRequest.newBuilder().setId(id).build());
  }

  private GetResponse get(ByteString key) {
    return call(PublicMethods.KV_GET, GetRequest.newBuilder().setKey(key).build());
  }

  @Test
  void aLeaseOfOneShardFromGrantToRevocation() {
    long id = grant(60_000).getId();
    call(PublicMethods.KV_PUT, PutRequest.newBuilder().setKey(LOCK).setLease(id).build());
    assertThat(get(LOCK).getKv().getLease()).isEqualTo(id);
    assertThat(get(LOCK).getKv().hasExpiresInMs()).isFalse();
    assertThat(keepAlive(id).getTtlMs()).isEqualTo(60_000);
    LeaseTimeToLiveResponse shown =
        call(
            PublicMethods.LEASE_TIME_TO_LIVE,
            LeaseTimeToLiveRequest.newBuilder().setId(id).setKeys(true).build());
    assertThat(shown.getRemainingMs()).isBetween(1L, 60_000L);
    assertThat(shown.getKeysList()).containsExactly(LOCK);
    assertThat(
            call(PublicMethods.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setId(id).build())
                .getDeleted())
        .isEqualTo(1);
    assertRefused(PublicMethods.KV_GET, GetRequest.newBuilder().setKey(LOCK).build(), "not_found");
    LeaseKeepAliveResponse gone = keepAlive(id);
    assertThat(gone.getTtlMs()).isZero();
    assertThat(gone.getError().getCode()).isEqualTo("lease_not_found");
    assertRefused(
        PublicMethods.KV_PUT,
        PutRequest.newBuilder().setKey(LOCK).setLease(id).build(),
        "lease_not_found");
  }

  @Test
  void aKeyAndALeaseExpire() throws InterruptedException {
    ByteString key = ByteString.copyFromUtf8("{lock}/short");
    ByteString other = ByteString.copyFromUtf8("{lock}/leased");
    long id = grant(1_000).getId();
    call(PublicMethods.KV_PUT, PutRequest.newBuilder().setKey(key).setTtlMs(1_000).build());
    call(PublicMethods.KV_PUT, PutRequest.newBuilder().setKey(other).setLease(id).build());
    assertThat(get(key).getKv().getExpiresInMs()).isBetween(0L, 1_000L);
    awaitGone(key);
    awaitGone(other);
    assertThat(keepAlive(id).getError().getCode()).isEqualTo("lease_not_found");
  }

  private void awaitGone(ByteString key) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      try {
        get(key);
      } catch (Refused e) {
        assertThat(e.code()).isEqualTo("not_found");
        return;
      }
      assertThat(System.nanoTime()).as("%s", key).isLessThan(deadline);
      Thread.sleep(20);
    }
  }

  @Test
  void rejectsUnscopedInvalidAndUnauthorizedRequests() {
    assertRefused(
        PublicMethods.LEASE_GRANT,
        LeaseGrantRequest.newBuilder().setTtlMs(60_000).build(),
        "invalid_argument");
    assertRefused(
        PublicMethods.LEASE_GRANT,
        LeaseGrantRequest.newBuilder().setTtlMs(999).setScope(LOCK).build(),
        "ttl_invalid");
    assertRefused(
        PublicMethods.LEASE_KEEP_ALIVE,
        LeaseKeepAliveRequest.newBuilder().setId(7).build(),
        "invalid_argument");
    assertRefused(
        PublicMethods.LEASE_REVOKE,
        LeaseRevokeRequest.newBuilder().setId(Long.MAX_VALUE).build(),
        "lease_not_found");
    assertThatThrownBy(() ->
            cluster.call(
                "n1",
                PublicMethods.LEASE_GRANT,
                LeaseGrantRequest.newBuilder().setTtlMs(5_000).setScope(LOCK).build(),
                Tokens.bearer(catalog, "reader")))
        .isInstanceOfSatisfying(
            Refused.class, e -> assertThat(e.code()).isEqualTo("permission_denied"));
  }
}
