package io.mangonel.input;

import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.StoredObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the objects of one glob. A store gives a list page by page, so a large tree is listed by
 * its first directories, side by side, and in each only where the glob leads.
 */
final class RemoteGlob {
  /** Two pages of a list. */
  static final int FLAT_OBJECTS = 2_000;

  /** With more directories among those objects, a request for each would not be quicker. */
  private static final int DIRECTORIES_SEEN_MAX = 20;

  private final ObjectStores stores;
  private final String url;
  private final int wildcard;
  private final int name;
  private final Pattern glob;
  private final AtomicInteger room;

  /**
   * @param wildcard the position of the first
   * @param room counts down for each match; the list ends once it is negative
   */
  RemoteGlob(ObjectStores stores, String url, int wildcard, AtomicInteger room) {
    this.stores = stores;
    this.url = url;
    this.wildcard = wildcard;
    this.name = url.lastIndexOf('/', wildcard) + 1;
    this.glob = RemoteNames.pattern(url.substring(name));
    this.room = room;
  }

  /**
   * Returns the matches in the order of their keys.
   *
   * @param flatObjects a tree with fewer is listed whole
   * @param atOnce how many directories may be listed at a time
   */
  List<FilePin> list(int flatObjects, int atOnce) throws IOException {
    String prefix = listable(url.substring(0, wildcard));
    String rest = url.substring(wildcard);
    int end = url.indexOf('/', wildcard);
    boolean divisible =
        end >= 0 && room.get() >= 0 && isOneLevel(url.substring(name, end)) && mayNarrow(prefix);
    var flat = new Matches(divisible ? flatObjects : -1);
    stores.list(prefix, isDeep(rest), flat::add);
    if (!flat.isCut) {
      var _ = flat.count();
      return flat.found;
    }
    String below = url.substring(end + 1);
    Matcher next = RemoteNames.WILDCARD.matcher(below);
    int fixed = next.find() ? next.start() : below.length();
    var isMeant = RemoteNames.pattern(url.substring(name, end + 1)).asMatchPredicate();
    Optional<List<String>> narrower =
        stores
            .directories(prefix)
            .map(all ->
                all.stream()
                    .filter(directory -> isMeant.test(directory.substring(name)))
                    .map(directory -> listable(directory + below.substring(0, fixed)))
                    .toList())
            .filter(all ->
                all.stream()
                    .allMatch(each -> stores.allows(each) && stores.signsAlike(prefix, each)));
    if (narrower.isEmpty()) {
      return below(prefix, true);
    }
    boolean deep = isDeep(below.substring(fixed));
    return ParallelCalls.map(narrower.get(), atOnce, each -> below(each, deep)).stream()
        .flatMap(List::stream)
        .toList();
  }

  /**
   * A directory bucket takes only prefixes that end in a slash, and a prefix that names hidden
   * objects would show them.
   */
  private boolean mayNarrow(String prefix) {
    return url.indexOf('\\', name) < 0
        && !ObjectUrl.parse(url).isInDirectoryBucket()
        && ObjectUrl.isHidden(url) == ObjectUrl.isHidden(prefix);
  }

  private List<FilePin> below(String prefix, boolean deep) throws IOException {
    var all = new Matches(-1);
    stores.list(prefix, deep, all::add);
    return all.found;
  }

  /** A prefix that ends in a name of dots would be refused, as if it named a directory. */
  private static String listable(String prefix) {
    return prefix.replaceFirst("/\\.{1,2}\\z", "/");
  }

  private static boolean isDeep(String glob) {
    return glob.contains("/") || glob.contains("**");
  }

  /**
   * A set that is not closed, or may have a bracket as its first member, goes on behind the slash.
   */
  private static boolean isOneLevel(String part) {
    return !part.contains("**") && part.lastIndexOf('[') <= Math.max(-1, part.lastIndexOf(']') - 3);
  }

  /** The matches of one list, which it gives up after some objects in few directories. */
  private final class Matches {
    final List<FilePin> found = new ArrayList<>();
    private final Set<String> directories = new HashSet<>();
    private int left;
    private int counted;
    boolean isCut;

    /**
     * @param objects negative for a list that is never given up
     */
    Matches(int objects) {
      this.left = objects;
    }

    boolean add(StoredObject object) {
      String key = object.url().substring(name);
      if (left > 0) {
        directories.add(key.substring(0, key.indexOf('/') + 1));
        isCut = --left == 0 && directories.size() <= DIRECTORIES_SEEN_MAX;
      }
      if (!isCut && glob.matcher(key).matches()) {
        found.add(FilePin.Remote.of(object));
        // Matches that may be given up take no room, for which another list would be cut short.
        return left > 0 || count();
      }
      return !isCut;
    }

    /** Takes room for the matches, and returns whether there was enough. */
    boolean count() {
      int more = found.size() - counted;
      counted += more;
      return room.addAndGet(-more) >= 0;
    }
  }
}
