package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.Await;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.RaftReplica.Proposal;
import io.quorate.storage.data.raft.RaftReplica.ReadCallback;
import io.quorate.storage.data.raft.RaftReplica.Rejection;
import io.quorate.storage.data.raft.log.SharedLog;
import io.quorate.storage.data.raft.transport.Hellos;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.storage.platform.identity.ClusterKey;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Nodes n1, n2, … in this process, each with its own server, log and replicas of some groups. */
final class TestCluster implements AutoCloseable {
  private static final AtomicInteger CLUSTERS = new AtomicInteger();

  private final String prefix = "c" + CLUSTERS.incrementAndGet() + "n";
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
  private final Path directory;
  private final List<String> groups;
  private final ReplicaOptions options;
  private final boolean keepEntries;
  private final Map<String, SocketAddress> addresses = new ConcurrentHashMap<>();
  private final Map<String, SocketAddress> proxies = new ConcurrentHashMap<>();
  private final Map<String, TestNode> nodes = new LinkedHashMap<>();
  private final Map<String, Long> lastWrites = new ConcurrentHashMap<>();
  private final List<Member> members = new ArrayList<>();

  TestCluster(Path directory, int size, List<String> groups, ReplicaOptions options) {
    this(directory, size, groups, options, true);
  }

  TestCluster(
      Path directory, int size, List<String> groups, ReplicaOptions options, boolean keepEntries) {
    this.directory = directory;
    this.groups = groups;
    this.options = options;
    this.keepEntries = keepEntries;
    for (int i = 1; i <= size; i++) {
      members.add(new Member(prefix + i, false, 0, 0, true));
    }
    members.forEach(member -> start(member.nodeId()));
  }

  /** A new node with replicas that wait to be added to their groups. */
  TestNode startSpare() {
    return start(prefix + (nodes.size() + 1));
  }

  /** One node: what the wiring of a real one does. */
  final class TestNode implements AutoCloseable {
    final String id;
    final HttpServer server;
    final JRaftEngine engine;
    final SharedLog log;
    final MemoryBudget memory = MemoryBudget.ofHeap();
    final Map<String, ToyMachine> machines = new ConcurrentHashMap<>();
    final Map<String, RaftReplica> replicas = new ConcurrentHashMap<>();

    TestNode(String id) {
      this.id = id;
      log = SharedLog.open(directory.resolve(id).resolve("log"));
      engine =
          new JRaftEngine(
              new RaftTransportOptions(
                  vertx,
                  () -> Hellos.of(id),
                  new ClusterKey("secret"),
                  peer -> Optional.empty(),
                  peer ->
                      Stream.ofNullable(proxies.getOrDefault(peer, addresses.get(peer))).toList(),
                  RaftTransportOptions.httpClientOptions(),
                  UnaryOperator.identity()),
              log,
              options,
              memory,
              (to, bytes) -> {});
      GrpcServer grpc =
          GrpcServer.server(
              vertx,
              new GrpcServerOptions().setMaxMessageSize(RaftTransportOptions.MAX_MESSAGE_BYTES));
      engine.transport().bind(grpc);
      SocketAddress known = addresses.get(id);
      server =
          vertx
              .createHttpServer(RaftTransportOptions.tuneServer(new HttpServerOptions()))
              .requestHandler(grpc)
              .listen(known == null ? 0 : known.port(), "127.0.0.1")
              .toCompletionStage()
              .toCompletableFuture()
              .join();
      addresses.put(id, SocketAddress.inetSocketAddress(server.actualPort(), "127.0.0.1"));
      groups.forEach(this::open);
    }

    void open(String group) {
      ToyMachine machine = new ToyMachine(keepEntries);
      machines.put(group, machine);
      if (!log.exists(group)) {
        log.create(group);
      }
      replicas.put(group, open(group, machine));
    }

    RaftReplica open(String group, ToyMachine machine) {
      boolean isFirst = members.stream().anyMatch(member -> member.nodeId().equals(id));
      return engine.open(
          group, isFirst ? members : List.of(), machine, directory.resolve(id).resolve(group));
    }

    /** To the others it looks as if the process had been killed. */
    void vanish() {
      server.close().toCompletionStage().toCompletableFuture().join();
      engine.transport().close();
    }

    @Override
    public void close() {
      engine.close();
      server.close().toCompletionStage().toCompletableFuture().join();
    }
  }

  TestNode start(String id) {
    TestNode node = new TestNode(id);
    nodes.put(id, node);
    return node;
  }

  /** Routes all later connections to a node through a proxy. */
  SlowProxy proxy(TestNode node, long delayMs) {
    SlowProxy proxy = new SlowProxy(vertx, addresses.get(node.id), delayMs);
    proxies.put(node.id, proxy.address());
    return proxy;
  }

  void stop(String id) {
    nodes.remove(id).close();
  }

  List<TestNode> nodes() {
    return List.copyOf(nodes.values());
  }

  TestNode node(String id) {
    return nodes.get(id);
  }

  TestNode leader(String group) {
    return Await.value(() -> findLeader(group));
  }

  private Optional<TestNode> findLeader(String group) {
    return nodes.values().stream().filter(n -> n.replicas.get(group).isLeader()).findFirst();
  }

  TestNode follower(String group) {
    TestNode leader = leader(group);
    return nodes.values().stream().filter(n -> n != leader).findFirst().orElseThrow();
  }

  /**
   * Proposes at the current leader until the entry is applied. A deposed leader's proposal may have
   * been committed, so a retry first looks for it. That needs kept entries, and no other writer.
   */
  long write(String group, String entry) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
    for (boolean isRetry = false; ; isRetry = true) {
      try {
        TestNode leader = leader(group);
        RaftReplica replica = leader.replicas.get(group);
        long index = 0;
        if (isRetry) {
          read(replica).get(5, TimeUnit.SECONDS);
          index = leader.machines.get(group).indexIfLast(entry);
        }
        if (index <= lastWrites.getOrDefault(group, 0L)) {
          index = propose(replica, entry).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        lastWrites.put(group, index);
        return index;
      } catch (Exception e) {
        if (System.nanoTime() > deadline) {
          throw new AssertionError("not written: " + entry, e);
        }
      }
    }
  }

  static CompletableFuture<Long> propose(RaftReplica replica, String entry) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    long term = replica.status().term();
    replica.propose(entry.getBytes(StandardCharsets.UTF_8), term, proposal(result));
    return result;
  }

  static Proposal proposal(CompletableFuture<Long> result) {
    return new ToyMachine.ToyProposal() {
      @Override
      public void applied(long index) {
        result.complete(index);
      }

      @Override
      public void rejected(Rejection reason, String detail) {
        result.completeExceptionally(new IllegalStateException(reason + " " + detail));
      }

      @Override
      public void lost(String detail) {
        result.completeExceptionally(new IllegalStateException("lost: " + detail));
      }
    };
  }

  static CompletableFuture<Void> read(RaftReplica replica) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    replica.readIndex(
        new ReadCallback() {
          @Override
          public void ready() {
            result.complete(null);
          }

          @Override
          public void failed(Rejection reason, String detail) {
            result.completeExceptionally(new IllegalStateException(reason + " " + detail));
          }
        });
    return result;
  }

  @Override
  public void close() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
