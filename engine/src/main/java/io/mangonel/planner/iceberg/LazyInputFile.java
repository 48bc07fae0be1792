package io.mangonel.planner.iceberg;

import com.google.common.base.Suppliers;
import java.util.function.Supplier;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;

/**
 * A file that is fetched by the thread that reads it. iceberg-core opens the manifests of deletes
 * on one thread, and reads them on several.
 */
final class LazyInputFile implements InputFile {
  private final String location;
  private final Supplier<InputFile> fetched;

  LazyInputFile(String location, Supplier<byte[]> content) {
    this.location = location;
    this.fetched = Suppliers.memoize(() -> new InMemoryInputFile(location, content.get()));
  }

  @Override
  public long getLength() {
    return fetched.get().getLength();
  }

  @Override
  public SeekableInputStream newStream() {
    return fetched.get().newStream();
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public boolean exists() {
    return fetched.get().exists();
  }
}
