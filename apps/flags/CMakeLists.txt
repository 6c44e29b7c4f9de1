grey_module(flags LIBS CLI11::CLI11)
