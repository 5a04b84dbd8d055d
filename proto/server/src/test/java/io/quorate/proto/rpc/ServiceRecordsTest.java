package io.quorate.proto.rpc;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.config.HostPort;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** With a small DNS server. */
final class ServiceRecordsTest {
  private static final HostPort SERVICE = new HostPort("_quorate._tcp.example.com", 0);
  private static final HostPort FIXED = new HostPort("10.0.0.9", 7101);
  private static final int HEADER_BYTES = 12;

  private final BlockingQueue<List<HostPort>> records = new LinkedBlockingQueue<>();

  @Test
  void changesAreFollowed() throws Exception {
    Vertx vertx = Vertx.vertx();
    try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      Thread server = new Thread(() -> serve(socket), "dns");
      server.setDaemon(true);
      server.start();
      ServiceRecords services =
          new ServiceRecords(vertx, List.of((InetSocketAddress) socket.getLocalSocketAddress()));
      List<HostPort> first = List.of(new HostPort("n1.example.com", 7101));
      List<HostPort> later =
          List.of(new HostPort("n2.example.com", 7102), new HostPort("n3.example.com", 7103));
      List<HostPort> none = List.of(new HostPort("n4.example.com", 0));

      assertThat(services.resolve(List.of(SERVICE, FIXED))).containsExactly(FIXED);
      records.add(first);
      await(services, first);
      records.add(later);
      await(services, later);
      records.add(none);
      await(services, List.of());
    } finally {
      vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
  }

  /** Lookups go on while somebody asks. */
  private static void await(ServiceRecords services, List<HostPort> expected)
      throws InterruptedException {
    long deadline = System.nanoTime() + 30_000_000_000L;
    while (!services.resolve(List.of(SERVICE)).equals(expected)) {
      assertThat(System.nanoTime()).as("not found: " + expected).isLessThan(deadline);
      Thread.sleep(10);
    }
  }

  /** Answers each query with the next records. */
  private void serve(DatagramSocket socket) {
    byte[] query = new byte[512];
    while (!socket.isClosed()) {
      DatagramPacket packet = new DatagramPacket(query, query.length);
      try {
        socket.receive(packet);
        byte[] reply = reply(query, packet.getLength(), records.take());
        socket.send(new DatagramPacket(reply, reply.length, packet.getSocketAddress()));
      } catch (IOException e) {
        assertThat(socket.isClosed()).isTrue();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** RFC 1035 and 2782. */
  private static byte[] reply(byte[] query, int length, List<HostPort> answers) {
    ByteBuffer out = ByteBuffer.allocate(512);
    out.put(query, 0, 2).putShort((short) 0x8180).putShort((short) 1);
    out.putShort((short) answers.size()).putInt(0).put(query, HEADER_BYTES, length - HEADER_BYTES);
    for (HostPort answer : answers) {
      out.putShort((short) 0xC00C).putShort((short) 33).putShort((short) 1).putInt(0);
      int size = out.position();
      out.putShort((short) 0).putInt(0).putShort((short) answer.port());
      for (String label : answer.host().split("\\.", -1)) {
        out.put((byte) label.length()).put(label.getBytes(US_ASCII));
      }
      out.put((byte) 0).putShort(size, (short) (out.position() - size - 2));
    }
    byte[] reply = new byte[out.position()];
    out.flip().get(reply);
    return reply;
  }
}
