package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Admin;
import io.quorate.client.BulkWrite;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.ServiceTenants;
import io.quorate.testreport.LongTest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A hundred tenants in two groups send the requests of Kubernetes. One lists without a pause, one
 * is restored and one is moved. Their clients never retry a request or resume a watch, so any
 * failure fails the test.
 */
@LongTest
final class HundredTenantsIT {
  private static final int TENANTS = 100;
  private static final int KINDS = 8;
  private static final int PODS = 5_000;
  private static final int LISTERS = 4;
  private static final int TIMEOUT_MS = 30_000;

  /** The TTL of an API server's endpoint. */
  private static final int LEASE_SECONDS = 15;

  private final Map<String, String> apiKeys = new LinkedHashMap<>();
  private final List<Tenant> running = new ArrayList<>();
  private final AtomicInteger lists = new AtomicInteger();

  @Test
  void neighboursLoseNoLeaseEventOrRequest() throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.start(
                "hundred-tenants", new DevCluster.Options(2, Map.of()).forBusyMachine());
        Moves moves = new Moves(etcd.cluster().client("system"));
        EtcdClient connections = etcd.client();
        EtcdClient listing = etcd.client()) {
      Admin admin = moves.staff().admin();
      createTenants(admin);
      for (String name : List.of("listing", "restored", "moved")) {
        writePods(etcd, name, "a");
      }
      // The restore ends its own tenant's watches and comparisons, so that tenant runs only until
      // then.
      Tenant restored = new Tenant("restored", signIn(connections.another(), "restored"));
      apiKeys.keySet().stream()
          .filter(name -> !name.equals("restored"))
          .forEach(name -> running.add(new Tenant(name, signIn(connections.another(), name))));
      signIn(listing, "listing");

      try (ClientThreads threads = new ClientThreads("tenant")) {
        running.forEach(tenant -> tenant.start(threads));
        for (int i = 0; i < LISTERS; i++) {
          threads.start(TIMEOUT_MS, listing::another, this::list, ended -> {});
        }
        String backup;
        try (ClientThreads untilRestore = new ClientThreads("restored")) {
          restored.start(untilRestore);
          awaitSteps(KINDS, threads);
          backup =
              moves
                  .awaitOk(admin.call(new CreateBackup("restored")))
                  .target()
                  .substring("backup/".length());
        }
        writePods(etcd, "restored", "b");
        JobInfo restore = admin.call(new RestoreInPlace(backup, "restored", null, null));
        String target = moves.owners("moved").contains("g1") ? "g2" : "g1";
        moves.move("moved", target);
        moves.awaitOk(restore);
        assertThat(moves.owners("moved")).containsExactly(target);
        // A lease whose renewals were lost expires in this time, and every watch gets events.
        awaitSteps(LEASE_SECONDS + 5, threads);
      }

      System.out.println(
          lists
              + " lists beside "
              + running.stream().mapToInt(tenant -> tenant.steps.get()).sum()
              + " steps");
      assertThat(lists).hasValueGreaterThan(LISTERS);
      for (String name : List.of("restored", "moved")) {
        assertThat(pods(signIn(connections, name)).getKvsList())
            .hasSize(PODS)
            .allMatch(pod -> pod.getValue().startsWith(bytes("a")));
      }
    }
  }

  private void createTenants(Admin admin) {
    for (String name : List.of("listing", "restored", "moved")) {
      apiKeys.put(name, ServiceTenants.create(admin, name, 1, List.of()));
    }
    for (int i = apiKeys.size(); i < TENANTS; i++) {
      apiKeys.put("k8s-" + i, ServiceTenants.create(admin, "k8s-" + i, 1, List.of()));
    }
  }

  private EtcdClient signIn(EtcdClient client, String tenant) {
    return client.signIn(tenant + "/" + ServiceTenants.USER, apiKeys.get(tenant));
  }

  private void writePods(EtcdCluster etcd, String tenant, String letter) {
    try (QuorateClient client =
        QuorateClient.builder(etcd.cluster().url()).timeout(Await.PATIENCE).build()) {
      var _ = client.auth().loginWithApiKey(apiKeys.get(tenant));
      BulkWrite write = new BulkWrite();
      for (int i = 0; i < PODS; i++) {
        write.put(("/registry/pods/" + i).getBytes(UTF_8), letter.repeat(700).getBytes(UTF_8));
      }
      assertThat(client.kv().bulk(write).written()).isEqualTo(PODS);
    }
  }

  private static RangeResponse pods(EtcdClient client) {
    return client.range(
        RangeRequest.newBuilder()
            .setKey(bytes("/registry/pods/"))
            .setRangeEnd(bytes("/registry/pods0")));
  }

  private boolean list(EtcdClient client) {
    assertThat(pods(client).getKvsCount()).isEqualTo(PODS);
    lists.incrementAndGet();
    return true;
  }

  /** Waits until each tenant has made so many more steps, or a client has failed. */
  private void awaitSteps(int count, ClientThreads threads) throws InterruptedException {
    int[] before = running.stream().mapToInt(tenant -> tenant.steps.get()).toArray();
    Await.untilTrue(
        count + " steps of each tenant",
        () ->
            threads.hasFailed()
                || IntStream.range(0, before.length)
                    .allMatch(i -> running.get(i).steps.get() >= before[i] + count));
  }

  /** A control plane that makes about one step a second, and keeps an endpoint alive by a lease. */
  private static final class Tenant {
    private static final String ENDPOINT = "/registry/masterleases/server";

    final AtomicInteger steps = new AtomicInteger();
    private final String name;
    private final EtcdClient client;
    private final ReplayedControlPlane plane;
    private long lease;

    Tenant(String name, EtcdClient client) {
      this.name = name;
      this.client = client;
      this.plane = new ReplayedControlPlane(client, KINDS);
    }

    void start(ClientThreads threads) {
      threads.start(TIMEOUT_MS, this::register, this::step, EtcdClient.Messages::close);
    }

    /** Writes the endpoint, and returns the stream that renews its lease. */
    private EtcdClient.Messages<LeaseResponse> register() {
      var grant = LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build();
      lease =
          client
              .call("etcdserverpb.Lease/LeaseGrant", grant, LeaseResponse.getDefaultInstance())
              .getID();
      var put = PutRequest.newBuilder().setKey(bytes(ENDPOINT)).setLease(lease);
      assertThat(
              client.txnIf(ENDPOINT, 0, RequestOp.newBuilder().setRequestPut(put)).getSucceeded())
          .isTrue();
      return client.open("etcdserverpb.Lease/LeaseKeepAlive", LeaseResponse.getDefaultInstance());
    }

    private boolean step(EtcdClient.Messages<LeaseResponse> renewals) {
      try {
        renewals.send(LeaseRequest.newBuilder().setID(lease));
        assertThat(renewals.next().getTTL()).as("the renewed TTL").isEqualTo(LEASE_SECONDS);
        assertThat(client.range(RangeRequest.newBuilder().setKey(bytes(ENDPOINT))).getCount())
            .as("endpoints")
            .isOne();
        plane.step();
        Thread.sleep(1_000);
      } catch (InterruptedException | RuntimeException | AssertionError e) {
        throw new AssertionError("tenant " + name + " failed in step " + steps, e);
      }
      steps.incrementAndGet();
      return true;
    }
  }
}
