package io.whence.testkit;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/**
 * Runs another main class and halts when standard input closes, which means that the parent has
 * exited. It uses only the JDK, because it also runs on the broker's class path.
 */
final class ChildMain {
  private ChildMain() {}

  /**
   * Runs a main class.
   *
   * @param args its name, then its arguments
   */
  public static void main(String[] args) throws ReflectiveOperationException {
    Thread watch = new Thread(ChildMain::haltWhenParentExits, "parent-watch");
    watch.setDaemon(true);
    watch.start();
    var main = Class.forName(args[0]).getDeclaredMethod("main", String[].class);
    main.setAccessible(true);
    try {
      main.invoke(null, (Object) Arrays.copyOfRange(args, 1, args.length));
    } catch (InvocationTargetException e) {
      Throwable cause = e.getCause();
      (cause == null ? e : cause).printStackTrace();
      // Other threads of the main class must not keep a failed child alive.
      System.exit(1);
    }
  }

  private static void haltWhenParentExits() {
    try {
      while (System.in.read() >= 0) {
        // The parent writes nothing; this only waits for EOF.
      }
    } catch (IOException e) {
      // A read error also means that the parent has exited.
    }
    Runtime.getRuntime().halt(143);
  }
}
