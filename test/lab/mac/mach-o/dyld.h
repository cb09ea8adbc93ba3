/* What the launcher uses of Darwin and glibc lacks. Included before each of its sources; see darwin.c. */
int _NSGetExecutablePath(char *path, unsigned *size);
int getpeereid(int socket, unsigned *user, unsigned *group);
#define st_mtimespec st_mtim
#define st_ctimespec st_ctim
