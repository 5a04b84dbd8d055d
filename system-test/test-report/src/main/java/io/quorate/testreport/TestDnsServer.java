package io.quorate.testreport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A DNS server on loopback with A, AAAA and SRV records (RFC 1035 and 2782). Thread-safe. */
public final class TestDnsServer implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final int A = 1;
  private static final int AAAA = 28;
  private static final int SRV = 33;
  private static final int NO_ERROR = 0x8180;
  private static final int NO_SUCH_NAME = 0x8183;
  private static final int NAME_OF_QUESTION = 0xC00C;
  private static final int TTL_SECONDS = 3_600;

  private record Resource(String name, int type, ByteBuffer data) {}

  private final List<Resource> records = new CopyOnWriteArrayList<>();
  private final DatagramSocket socket;
  private final ServerSocket tcp = new ServerSocket();
  private volatile int maxUdpRecords = Integer.MAX_VALUE;

  /** Starts a server that has only UDP. */
  public TestDnsServer() throws IOException {
    socket = new DatagramSocket(ReservedPort.next(), InetAddress.getLoopbackAddress());
    start(this::serve);
  }

  private static void start(Runnable server) {
    Thread thread = new Thread(server, "dns");
    thread.setDaemon(true);
    thread.start();
  }

  /** Cuts UDP answers without marking them, as Consul does, and gives whole ones over TCP. */
  public void cutUdpAnswers(int maxRecords) throws IOException {
    maxUdpRecords = maxRecords;
    tcp.bind(socket.getLocalSocketAddress());
    start(this::serveTcp);
  }

  public String address() {
    return "127.0.0.1:" + socket.getLocalPort();
  }

  /** Adds an A or AAAA record. */
  public void addAddress(String name, String ip) throws IOException {
    byte[] bytes = InetAddress.getAllByName(ip)[0].getAddress();
    records.add(new Resource(name, bytes.length == 4 ? A : AAAA, ByteBuffer.wrap(bytes)));
  }

  public void addService(String name, String target, int port) {
    ByteBuffer data = ByteBuffer.allocate(300).putInt(0).putShort((short) port);
    for (String label : target.equals(".") ? new String[0] : target.split("\\.", -1)) {
      data.put((byte) label.length()).put(label.getBytes(UTF_8));
    }
    records.add(new Resource(name, SRV, data.put((byte) 0).flip()));
  }

  public void remove(String name) {
    records.removeIf(one -> one.name().equals(name));
  }

  private void serve() {
    try {
      while (true) {
        DatagramPacket query = new DatagramPacket(new byte[512], 512);
        socket.receive(query);
        ByteBuffer reply = reply(query.getData(), maxUdpRecords);
        socket.send(
            new DatagramPacket(
                reply.array(), reply.arrayOffset(), reply.position(), query.getSocketAddress()));
      }
    } catch (IOException e) {
      if (!socket.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void serveTcp() {
    while (!tcp.isClosed()) {
      try (Socket client = tcp.accept()) {
        DataInputStream in = new DataInputStream(client.getInputStream());
        ByteBuffer reply = reply(in.readNBytes(in.readUnsignedShort()), Integer.MAX_VALUE);
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        out.writeShort(reply.position());
        out.write(reply.array(), reply.arrayOffset(), reply.position());
      } catch (IOException e) {
        if (!tcp.isClosed()) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  private ByteBuffer reply(byte[] query, int maxRecords) {
    List<String> labels = new ArrayList<>();
    int end = HEADER_BYTES;
    for (; query[end] != 0; end += query[end] + 1) {
      labels.add(new String(query, end + 1, query[end], UTF_8));
    }
    short type = ByteBuffer.wrap(query).getShort(end + 1);
    List<Resource> named =
        records.stream().filter(one -> one.name().equals(String.join(".", labels))).toList();
    List<Resource> answers =
        named.stream().filter(one -> one.type() == type).limit(maxRecords).toList();
    ByteBuffer out = ByteBuffer.allocate(4_096);
    out.put(query, 0, 2).putShort((short) (named.isEmpty() ? NO_SUCH_NAME : NO_ERROR));
    out.putShort((short) 1).putShort((short) answers.size()).putInt(0);
    out.put(query, HEADER_BYTES, end + 5 - HEADER_BYTES);
    for (Resource answer : answers) {
      out.putShort((short) NAME_OF_QUESTION).putShort(type).putShort((short) 1).putInt(TTL_SECONDS);
      out.putShort((short) answer.data().remaining()).put(answer.data().duplicate());
    }
    return out;
  }

  @Override
  public void close() {
    socket.close();
    try {
      tcp.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
