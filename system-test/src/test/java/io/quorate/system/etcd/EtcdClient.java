package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.quorate.etcd.v3.AuthenticateRequest;
import io.quorate.etcd.v3.AuthenticateResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchResponse;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A blocking gRPC client of etcd's API, with one connection. Thread-safe. */
final class EtcdClient implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 60;

  private final Vertx vertx;
  private final Context context;
  private final HttpClientOptions options;
  private final GrpcClient client;
  private final SocketAddress address;
  private volatile String token = "";

  /** A call that has ended with a status other than OK. */
  static final class Failure extends RuntimeException {
    Failure(GrpcStatus status, String text) {
      super(status.name() + ": " + text);
    }
  }

  EtcdClient(URI url) {
    this(url, new HttpClientOptions().setHttp2ClearTextUpgrade(false));
  }

  /** A client with TLS that trusts this authority. */
  EtcdClient(URI url, Path ca) {
    this(
        url,
        new HttpClientOptions()
            .setSsl(true)
            .setUseAlpn(true)
            .setTrustOptions(new PemTrustOptions().addCertPath(ca.toString())));
  }

  /** A client that also presents a certificate. */
  EtcdClient(URI url, Path ca, Path certificate, Path key) {
    this(
        url,
        new HttpClientOptions()
            .setSsl(true)
            .setUseAlpn(true)
            .setTrustOptions(new PemTrustOptions().addCertPath(ca.toString()))
            .setKeyCertOptions(
                new PemKeyCertOptions()
                    .setCertPath(certificate.toString())
                    .setKeyPath(key.toString())));
  }

  private EtcdClient(URI url, HttpClientOptions options) {
    this(
        Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1)),
        SocketAddress.inetSocketAddress(url.getPort(), url.getHost()),
        options);
  }

  private EtcdClient(Vertx vertx, SocketAddress address, HttpClientOptions options) {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.address = address;
    this.options = options;
    this.client =
        GrpcClient.builder(vertx)
            .with(new GrpcClientOptions().setMaxMessageSize(1 << 30))
            .with(options.setProtocolVersion(HttpVersion.HTTP_2))
            .build();
  }

  /** Another connection with the same sign-in. It is closed together with this client. */
  EtcdClient another() {
    EtcdClient other = new EtcdClient(vertx, address, options);
    other.token = token;
    return other;
  }

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  EtcdClient signIn(String name, String password) {
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
    token =
        call("etcdserverpb.Auth/Authenticate", request, AuthenticateResponse.getDefaultInstance())
            .getToken();
    return this;
  }

  /**
   * Makes a unary call.
   *
   * @throws Failure with the status and its text
   */
  <R extends Message> R call(String method, Message request, R prototype) {
    try (Messages<R> call = open(method, prototype)) {
      call.sendLast(request);
      R response = call.next();
      call.awaitEnd();
      return response;
    }
  }

  long put(String key, String value) {
    PutRequest request = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    return call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance())
        .getHeader()
        .getRevision();
  }

  RangeResponse range(RangeRequest.Builder request) {
    return call("etcdserverpb.KV/Range", request.build(), RangeResponse.getDefaultInstance());
  }

  /**
   * Kubernetes' update: a put if the key has this mod revision (0: if it is absent), and otherwise
   * a read.
   */
  TxnResponse putIf(String key, long modRevision, String value) {
    return txnIf(
        key,
        modRevision,
        RequestOp.newBuilder()
            .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value))));
  }

  TxnResponse txnIf(String key, long modRevision, RequestOp.Builder then) {
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(
                TxnCompare.newBuilder()
                    .setKey(bytes(key))
                    .setTarget(TxnCompare.Target.MOD)
                    .setModRevision(modRevision))
            .addSuccess(then)
            .addFailure(
                RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder().setKey(bytes(key))))
            .build();
    return call("etcdserverpb.KV/Txn", request, TxnResponse.getDefaultInstance());
  }

  Messages<WatchResponse> watches() {
    return open("etcdserverpb.Watch/Watch", WatchResponse.getDefaultInstance());
  }

  <R extends Message> Messages<R> open(String method, R prototype) {
    int slash = method.indexOf('/');
    ServiceMethod<Buffer, Buffer> service =
        ServiceMethod.client(
            ServiceName.create(method.substring(0, slash)),
            method.substring(slash + 1),
            GrpcMessageEncoder.IDENTITY,
            GrpcMessageDecoder.IDENTITY);
    Promise<GrpcClientRequest<Buffer, Buffer>> opened = Promise.promise();
    Messages<R> messages = new Messages<>(opened.future(), prototype);
    context.runOnContext(now -> client.request(address, service).onComplete(opened));
    return messages;
  }

  /** The messages of one call. */
  final class Messages<R extends Message> implements AutoCloseable {
    private final R prototype;

    /** Holds buffers, and then the status or a failure. */
    private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();

    /** Completes after all actions so far. Used on the event loop. */
    private Future<GrpcClientRequest<Buffer, Buffer>> request;

    private boolean hasEnded;

    private Messages(Future<GrpcClientRequest<Buffer, Buffer>> opened, R prototype) {
      this.prototype = prototype;
      this.request =
          opened.map(stream -> {
            if (!token.isEmpty()) {
              stream.headers().set("token", token);
            }
            stream.response().onComplete(this::receive, this::broke);
            return stream;
          });
      request.onFailure(this::broke);
    }

    private void receive(GrpcClientResponse<Buffer, Buffer> response) {
      response.handler(received::add).exceptionHandler(this::broke);
      response
          .end()
          .onComplete(ended -> {
            GrpcStatus status =
                response.status() == null ? GrpcStatus.UNAVAILABLE : response.status();
            String text = response.trailers().get("grpc-message");
            text = text == null ? response.headers().get("grpc-message") : text;
            received.add(
                status == GrpcStatus.OK ? status : new Failure(status, String.valueOf(text)));
          });
    }

    private void broke(Throwable failure) {
      received.add(new Failure(GrpcStatus.UNAVAILABLE, failure.toString()));
    }

    private void onContext(Consumer<GrpcClientRequest<Buffer, Buffer>> action) {
      context.runOnContext(now ->
          request = request.andThen(open -> Optional.ofNullable(open.result()).ifPresent(action)));
    }

    void send(Message.Builder message) {
      Buffer bytes = Buffer.buffer(message.build().toByteArray());
      onContext(stream -> stream.write(bytes));
    }

    void sendLast(Message message) {
      Buffer bytes = Buffer.buffer(message.toByteArray());
      onContext(stream -> stream.end(bytes));
    }

    R next() {
      return poll(Duration.ofSeconds(PATIENCE_SECONDS))
          .orElseThrow(() -> new AssertionError("no response"));
    }

    /** The next response; empty if none comes in time. */
    @SuppressWarnings("unchecked") // A message's parser returns messages of its type.
    Optional<R> poll(Duration wait) {
      Object next = take(wait);
      try {
        return next instanceof Buffer bytes
            ? Optional.of((R) prototype.getParserForType().parseFrom(bytes.getBytes()))
            : Optional.empty();
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError("a malformed response", e);
      }
    }

    void awaitEnd() {
      assertThat(take(Duration.ofSeconds(PATIENCE_SECONDS))).isEqualTo(GrpcStatus.OK);
    }

    private Object take(Duration wait) {
      try {
        Object next = received.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
        hasEnded |= next != null && !(next instanceof Buffer);
        if (next instanceof Failure failure) {
          throw failure;
        }
        return next;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      }
    }

    @Override
    public void close() {
      if (!hasEnded) {
        onContext(GrpcClientRequest::cancel);
      }
    }
  }

  @Override
  public void close() {
    vertx.close().await();
  }
}
