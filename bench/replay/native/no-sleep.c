/* Preloaded into distccd, which otherwise waits for a second after starting each of its processes. */
#include <unistd.h>

unsigned sleep(unsigned seconds) { return usleep(10000 * seconds), 0; }
