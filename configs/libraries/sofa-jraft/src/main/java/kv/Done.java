package kv;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A callback that a request can wait for. Its result is false if a compare-and-set mismatched. */
final class Done extends CompletableFuture<Boolean> implements Closure {
  static boolean await(Consumer<Done> operation) throws Exception {
    var done = new Done();
    operation.accept(done);
    return done.get(5, TimeUnit.SECONDS);
  }

  @Override
  public void run(Status status) {
    if (status.isOk()) {
      complete(true);
    } else {
      completeExceptionally(new IOException(status.toString()));
    }
  }
}
