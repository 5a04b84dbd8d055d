package io.quorate.storage.data.raft.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;

/** The message of a frame, still serialized. */
public record FramePayload(byte[] bytes, int offset, int length) {
  public <M extends Message> M parse(Parser<M> parser) throws IOException {
    // Parsing a plain array would copy the byte strings.
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, offset, length).newCodedInput();
    in.enableAliasing(true);
    M message = parser.parseFrom(in);
    in.checkLastTagWas(0);
    return message;
  }
}
