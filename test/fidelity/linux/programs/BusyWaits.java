/** Waits in user space for another thread, in the way that its argument names. */
public class BusyWaits {
  static volatile boolean flag;

  static synchronized boolean isSet() { return flag; }

  static synchronized void set() { flag = true; }

  public static void main(String[] args) {
    long start = System.nanoTime();
    new Thread() {
      public void run() {
        try { sleep(300); } catch (InterruptedException e) {}
        set();
      }
    }.start();
    switch (args[0]) {
      case "flag": while (!flag) Thread.onSpinWait(); break;
      case "mutex": while (!isSet()) {} break;
      case "clock": while (!flag) System.nanoTime();
    }
    System.out.printf("done after %d ms%n%d%n", (System.nanoTime() - start) / 1000000, System.nanoTime());
  }
}
