package io.distsync.soak;

import java.util.Locale;

/**
 * The resource use at one moment.
 *
 * @param second the seconds since the start
 * @param phase the phase of the run
 * @param heap the used heap in bytes
 * @param collected whether a garbage collection preceded the sample
 * @param threads the number of threads in this process
 * @param libraryThreads the number of distsync threads
 * @param kinds the number of distinct thread names, ignoring numbers
 * @param connections the number of Redis connections
 * @param descriptors the number of open file descriptors, mostly sockets
 * @param keys the number of Redis keys
 * @param oldRequestKeys the number of keys that hold the older generation of request ids; a topic has such a key once its log
 *     has filled
 * @param redis the memory that Redis uses, in bytes
 * @param topics the number of known topics, summed over all nodes
 * @param operations the number of operations so far
 * @param unknown the number of operations with an unknown outcome so far
 * @param faults the number of faults so far
 */
record Sample(
        long second,
        String phase,
        long heap,
        boolean collected,
        int threads,
        int libraryThreads,
        int kinds,
        long connections,
        long descriptors,
        long keys,
        long oldRequestKeys,
        long redis,
        long topics,
        long operations,
        long unknown,
        long faults) {

    static final String HEADER =
            "second,phase,heapMB,collected,threads,libraryThreads,threadKinds,connections,descriptors,keys,"
                    + "oldRequestKeys,redisMB,topics,operations,unknown,faults";

    String csv() {
        return String.format(
                Locale.ROOT,
                "%d,%s,%.1f,%b,%d,%d,%d,%d,%d,%d,%d,%.1f,%d,%d,%d,%d",
                second,
                phase,
                megabytes(heap),
                collected,
                threads,
                libraryThreads,
                kinds,
                connections,
                descriptors,
                keys,
                oldRequestKeys,
                megabytes(redis),
                topics,
                operations,
                unknown,
                faults);
    }

    static double megabytes(long bytes) {
        return bytes / 1_048_576.0;
    }
}
