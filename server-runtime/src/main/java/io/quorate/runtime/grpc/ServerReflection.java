package io.quorate.runtime.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.quorate.internal.v1.health.HealthCheckRequest;
import io.quorate.internal.v1.reflection.AlphaReflection;
import io.quorate.internal.v1.reflection.ErrorResponse;
import io.quorate.internal.v1.reflection.ExtensionNumberResponse;
import io.quorate.internal.v1.reflection.FileDescriptorResponse;
import io.quorate.internal.v1.reflection.ListServiceResponse;
import io.quorate.internal.v1.reflection.ServerReflectionRequest;
import io.quorate.internal.v1.reflection.ServerReflectionResponse;
import io.quorate.internal.v1.reflection.ServiceResponse;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.v1.GetRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Responds to gRPC's server reflection. It knows only the files that are listed here, so no request
 * reaches an internal one. A node also describes the services that it does not list, so that a tool
 * can call them and show the error that names gateways. Thread-safe.
 */
public final class ServerReflection {
  /** Callers need no token, and a response repeats its request. */
  public static final int MAX_REQUEST_BYTES = 4 << 10;

  private static final Map<String, FileDescriptor> FILES =
      Stream.of(
              GetRequest.getDescriptor().getFile(),
              WatchRequest.getDescriptor().getFile(),
              LockRequest.getDescriptor().getFile(),
              HealthCheckRequest.getDescriptor().getFile(),
              ServerReflectionRequest.getDescriptor().getFile(),
              AlphaReflection.getDescriptor())
          .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

  private static final Map<String, GenericDescriptor> SYMBOLS =
      FILES.values().stream()
          .flatMap(ServerReflection::symbolsIn)
          .collect(Collectors.toUnmodifiableMap(GenericDescriptor::getFullName, symbol -> symbol));

  private ServerReflection() {}

  /**
   * Responds to one message of a stream. An unknown name is an error within the response.
   *
   * @throws QuorateException if the request is empty or too large, which ends the stream
   */
  public static ServerReflectionResponse respond(
      PublicServices services, ServerReflectionRequest request) {
    if (request.getSerializedSize() > MAX_REQUEST_BYTES) {
      throw ErrorCode.PAYLOAD_TOO_LARGE.error(
          "a reflection request can have at most " + MAX_REQUEST_BYTES + " bytes");
    }
    ServerReflectionResponse.Builder response =
        switch (request.getMessageRequestCase()) {
          case LIST_SERVICES -> list(services);
          case FILE_BY_FILENAME -> fileOf(FILES.get(request.getFileByFilename()));
          case FILE_CONTAINING_SYMBOL -> fileOf(SYMBOLS.get(request.getFileContainingSymbol()));
          case FILE_CONTAINING_EXTENSION -> notFound();
          case ALL_EXTENSION_NUMBERS_OF_TYPE -> extensions(request.getAllExtensionNumbersOfType());
          case MESSAGEREQUEST_NOT_SET ->
              throw QuorateException.invalid("the reflection request is empty");
        };
    return response.setValidHost(request.getHost()).setOriginalRequest(request).build();
  }

  private static ServerReflectionResponse.Builder list(PublicServices services) {
    ListServiceResponse.Builder list = ListServiceResponse.newBuilder();
    services.names().forEach(name -> list.addService(ServiceResponse.newBuilder().setName(name)));
    return ServerReflectionResponse.newBuilder().setListServicesResponse(list);
  }

  private static ServerReflectionResponse.Builder fileOf(@Nullable GenericDescriptor found) {
    if (found == null) {
      return notFound();
    }
    FileDescriptorResponse.Builder files = FileDescriptorResponse.newBuilder();
    withImports(found.getFile())
        .distinct()
        .forEach(file -> files.addFileDescriptorProto(file.toProto().toByteString()));
    return ServerReflectionResponse.newBuilder().setFileDescriptorResponse(files);
  }

  private static Stream<FileDescriptor> withImports(FileDescriptor file) {
    return Stream.concat(
        Stream.of(file), file.getDependencies().stream().flatMap(ServerReflection::withImports));
  }

  /** Messages of proto3 have no extensions. */
  private static ServerReflectionResponse.Builder extensions(String type) {
    return SYMBOLS.get(type) instanceof Descriptor
        ? ServerReflectionResponse.newBuilder()
            .setAllExtensionNumbersResponse(
                ExtensionNumberResponse.newBuilder().setBaseTypeName(type))
        : notFound();
  }

  private static ServerReflectionResponse.Builder notFound() {
    return ServerReflectionResponse.newBuilder()
        .setErrorResponse(
            ErrorResponse.newBuilder()
                .setErrorCode(ErrorCode.NOT_FOUND.grpcStatus())
                .setErrorMessage("the public API has no such name"));
  }

  private static Stream<GenericDescriptor> symbolsIn(GenericDescriptor parent) {
    List<GenericDescriptor> children = new ArrayList<>();
    if (parent instanceof FileDescriptor file) {
      children.addAll(file.getServices());
      children.addAll(file.getMessageTypes());
      children.addAll(file.getEnumTypes());
    } else if (parent instanceof ServiceDescriptor service) {
      children.addAll(service.getMethods());
    } else if (parent instanceof Descriptor message) {
      children.addAll(message.getFields());
      children.addAll(message.getNestedTypes());
      children.addAll(message.getEnumTypes());
    }
    return Stream.concat(children.stream(), children.stream().flatMap(ServerReflection::symbolsIn));
  }
}
