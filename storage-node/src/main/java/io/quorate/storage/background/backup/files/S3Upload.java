package io.quorate.storage.background.backup.files;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.storage.platform.file.NewFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * An upload that buffers one part; a small object is sent in one request on commit. Each body has a
 * {@code Content-MD5}, which a bucket with Object Lock requires, and all parts but the last have
 * the same size, which Cloudflare R2 requires. Not thread-safe; blocks.
 */
final class S3Upload extends NewFile {
  private static final Logger LOG = LoggerFactory.getLogger(S3Upload.class);

  /** The protocol allows 10,000 parts: files have up to 160 GB. */
  private static final int PART_BYTES = 16 << 20;

  private final S3Connection connection;
  private final String key;
  private final ByteWriter part = new ByteWriter(1 << 16);
  private final List<CompletedPart> parts = new ArrayList<>();
  private @Nullable String uploadId;
  private long sentBytes;

  S3Upload(S3Connection connection, String key) {
    this.connection = connection;
    this.key = key;
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    for (int written = 0; written < length; ) {
      if (part.size() == PART_BYTES) {
        sendPart();
      }
      int fitting = Math.min(length - written, PART_BYTES - part.size());
      part.raw(bytes, offset + written, fitting);
      written += fitting;
    }
  }

  private InputStream buffered() {
    return new ByteArrayInputStream(part.array(), 0, part.size());
  }

  private RequestBody body() {
    return RequestBody.fromContentProvider(this::buffered, part.size(), "application/octet-stream");
  }

  private void sendPart() throws IOException {
    String bucket = connection.bucket();
    if (uploadId == null) {
      uploadId =
          connection.call(
              key, s3 -> s3.createMultipartUpload(c -> c.bucket(bucket).key(key)).uploadId());
    }
    int number = parts.size() + 1;
    UploadPartRequest request =
        UploadPartRequest.builder()
            .bucket(bucket)
            .key(key)
            .uploadId(uploadId)
            .partNumber(number)
            .contentMD5(Md5Utils.md5AsBase64(buffered()))
            .build();
    String tag = connection.call(key, s3 -> s3.uploadPart(request, body()).eTag());
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    sentBytes += part.size();
    part.clear();
  }

  @Override
  public void commit() throws IOException {
    String bucket = connection.bucket();
    String id = uploadId;
    if (id == null) {
      String md5 = Md5Utils.md5AsBase64(buffered());
      var request = PutObjectRequest.builder().bucket(bucket).key(key).contentMD5(md5).build();
      var _ = connection.call(key, s3 -> s3.putObject(request, body()));
      return;
    }
    sendPart();
    try {
      var _ =
          connection.call(
              key,
              s3 ->
                  s3.completeMultipartUpload(c ->
                      c.bucket(bucket).key(key).uploadId(id).multipartUpload(m -> m.parts(parts))));
    } catch (NoSuchFileException noSuchUpload) {
      // After a lost response, the SDK repeats the completion, which some stores have forgotten.
      if (!isStored()) {
        throw new IOException(
            connection.url(key) + ": the upload was aborted before its end", noSuchUpload);
      }
    }
    uploadId = null;
  }

  /** No two writers use one name for files that are large enough for parts. */
  private boolean isStored() throws IOException {
    String bucket = connection.bucket();
    try {
      return connection
              .call(key, s3 -> s3.headObject(h -> h.bucket(bucket).key(key)))
              .contentLength()
          == sentBytes;
    } catch (NoSuchFileException absent) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    if (uploadId != null) {
      abort(connection, key, uploadId);
      uploadId = null;
    }
  }

  /** Deletes the parts of an unfinished upload, unless another node has done so already. */
  static void abort(S3Connection connection, String key, String uploadId) throws IOException {
    String bucket = connection.bucket();
    try {
      var _ =
          connection.call(
              key,
              s3 -> s3.abortMultipartUpload(a -> a.bucket(bucket).key(key).uploadId(uploadId)));
    } catch (NoSuchFileException e) {
      LOG.debug("upload was already completed or aborted key={}", key, e);
    }
  }
}
