package io.quorate.system.bench.profile;

import java.util.Arrays;

/**
 * A layer of the servers, by the packages and symbols that belong to it. A sample belongs to the
 * innermost frame that some layer knows: what the kernel does for a write-ahead log is the
 * kernel's, since the question is where CPU goes, and what a JDK's map does for the state machine
 * is the state machine's. Their order is the order of reports.
 */
enum Layer {
  HTTP("HTTP and gRPC libraries", "io/netty/ io/vertx/"),
  GATEWAY("Gateway", "io/quorate/gateway/"),
  RPC(
      "Request handling on storage nodes",
      "io/quorate/storage/rpc/ io/quorate/storage/api/ io/quorate/storage/internal/ io/quorate/storage/client/ io/quorate/storage/group/"),
  LOG("Log", "io/quorate/storage/raft/log/"),
  RAFT("Raft", "com/alipay/ io/quorate/storage/raft/ com/lmax/"),
  APPLY(
      "State machine and store",
      "io/quorate/storage/apply/ io/quorate/storage/mvcc/ io/quorate/storage/command/ org/mapdb/"),
  FILES(
      "Snapshots and backups",
      "io/quorate/storage/snapshot/ io/quorate/storage/throttle/ io/quorate/storage/backup/"
          + " net/jpountz/lz4/"),
  CODECS("Codecs", "io/quorate/proto/ io/quorate/model/ com/google/protobuf/ io/quorate/v1/"),
  NODE("Rest of the storage node", "io/quorate/storage/"),
  JIT(
      "JIT compiler and garbage collector",
      "CompileBroker Compiler:: C2Compiler VM_Gen DefNewGeneration GenMarkSweep TenuredGeneration"),
  KERNEL("Kernel: network, disk, thread wake-ups", "_[k]"),
  OTHER("Other", "");

  private final String title;

  /** Parts of frames, with blanks between. */
  private final String signs;

  Layer(String title, String signs) {
    this.title = title;
    this.signs = signs;
  }

  String title() {
    return title;
  }

  boolean knows(String frame) {
    return !signs.isEmpty() && Arrays.stream(signs.split(" ")).anyMatch(frame::contains);
  }
}
