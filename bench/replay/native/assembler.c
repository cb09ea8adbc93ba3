/* Stands in for as: turns the line that compiler.c wrote into a valid ELF object. Other input goes to the real program. */
#include "filler.h"

#include <elf.h>

enum { LINE_BYTES = 64 };

/* Leaves a pipe's data for the real assembler. */
static void peek(const char *input, char *line) {
  int copy[2];
  if (input != NULL) (void)!read(open(input, O_RDONLY | O_CLOEXEC), line, LINE_BYTES - 1);
  else if (pipe2(copy, O_CLOEXEC) == 0 && tee(STDIN_FILENO, copy[1], LINE_BYTES - 1, 0) > 0)
    (void)!read(copy[0], line, LINE_BYTES - 1);
}

int main(int argc, char **argv) {
  char *input = NULL, *output = NULL, line[LINE_BYTES] = "";
  for (int index = 1; index < argc; index++) {
    if (strcmp(argv[index], "-o") == 0) output = argv[++index];
    else if (has_extension(argv[index], ".s")) input = argv[index];
  }
  if (output != NULL) peek(input, line);
  int id, variant, bytes;
  if (sscanf(line, OBJECT_LINE, &id, &variant, &bytes) != 3) return execv(DATA "/as", argv);

  static const char NAMES[8] = "\0.fill";
  bytes -= bytes % 8;
  size_t names_offset = sizeof(Elf64_Ehdr) + LINE_BYTES + bytes;
  Elf64_Shdr sections[] = {
      {0},
      {.sh_name = 1, .sh_type = SHT_PROGBITS, .sh_offset = sizeof(Elf64_Ehdr), .sh_size = LINE_BYTES + bytes},
      {.sh_name = 1, .sh_type = SHT_STRTAB, .sh_offset = names_offset, .sh_size = sizeof NAMES},
  };
  Elf64_Ehdr header = {
      .e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
      .e_type = ET_REL,
      .e_machine = EM_X86_64,
      .e_version = EV_CURRENT,
      .e_shoff = names_offset + sizeof NAMES,
      .e_ehsize = sizeof header,
      .e_shentsize = sizeof sections[0],
      .e_shnum = 3,
      .e_shstrndx = 2,
  };
  FILE *object = create(output);
  fwrite(&header, sizeof header, 1, object);
  fwrite(line, sizeof line, 1, object);
  write_filler(object, id, bytes);
  fwrite(NAMES, sizeof NAMES, 1, object);
  fwrite(sections, sizeof sections, 1, object);
  return fclose(object);
}
