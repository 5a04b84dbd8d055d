package io.quorate.proto.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;

/**
 * A gRPC method.
 *
 * @param <Q> the request's type
 * @param <R> the response's type
 * @param client for a Vert.x client: encodes requests and decodes responses
 * @param server for a Vert.x server: decodes requests and encodes responses
 */
public record Method<Q, R>(ServiceMethod<R, Q> client, ServiceMethod<Q, R> server) {
  /** {@code service/name}, as in the HTTP/2 path without its first slash. */
  public String fullName() {
    return server.fullMethodName();
  }

  /** A method whose messages are protobuf. */
  public static <Q extends Message, R extends Message> Method<Q, R> protobuf(
      ServiceName service, String name, Parser<Q> request, Parser<R> response) {
    return new Method<>(
        ServiceMethod.client(service, name, GrpcMessageEncoder.encoder(), decoder(response)),
        ServiceMethod.server(service, name, GrpcMessageEncoder.encoder(), decoder(request)));
  }

  private static <T extends Message> GrpcMessageDecoder<T> decoder(Parser<T> parser) {
    try {
      return GrpcMessageDecoder.decoder(parser.parseFrom(ByteString.EMPTY));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("no bytes are a message without fields", e);
    }
  }
}
